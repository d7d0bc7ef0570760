import { KafkaCluster } from '../../lib';
import { GuardedState, stepsOf } from '../core/terraform/guards/guarded-stack';
import { PLATFORMS } from '../core/terraform/platforms';

function recordOf(isDedicated: boolean): object {
  const props = isDedicated ? { dedicatedControllers: {} } : {};
  return stepsOf(
    (stack) => new KafkaCluster(stack, 'kafka', { platform: PLATFORMS.Docker(stack, 'docker'), ...props }),
    /_ControllerPlacement_/,
  );
}

it.each([
  ['removed', true, /kafka was deployed with dedicated.* Set that option again/],
  ['added', false, /kafka was deployed without dedicated.* Remove that option/],
])('dedicatedControllers cannot be %s, except for a destroy', async (_, isDedicated, message) => {
  const state = new GuardedState();
  expect(await state.apply(recordOf(isDedicated))).toBe('');
  expect(state.folder.plan()).toBe('empty');
  expect(await state.apply(recordOf(!isDedicated))).toMatch(message);
  expect(await state.apply(recordOf(!isDedicated), '-destroy')).toBe('');
});
