import { StateResource } from '../../lib/core/terraform/cli/state-file';
import { findVolumeLoss } from '../../lib/migrations/volumes-in-state';
import { mayDestroy } from '../../lib/runner/agent/terraform-command';

function volume(name: string, network?: string): StateResource {
  const attributes = { id: `${name}-data`, labels: network && [{ label: 'network', value: network }] };
  return { mode: 'managed', type: 'docker_volume', name, instances: [{ attributes }] };
}

const STATE = [volume('mq-1', 'net'), volume('mq-2', 'net'), volume('other', 'other'), volume('users')];

function findLost(declared: readonly string[], isDestroy: boolean, state = STATE): string | undefined {
  const removed = declared.map((name) => ({ from: `docker_volume.${name}` }));
  const error = findVolumeLoss({ removed }, state, { network: 'net' }, () => isDestroy);
  return error && /volumes (.*?), because/.exec(error)?.[1];
}

it('a plan may take the declared volumes out of the state, and delete none of its platform', () => {
  expect(findLost(['mq-1', 'mq-2'], false)).toBeUndefined();
  expect(findLost(['mq-1'], false)).toBe('mq-2-data');
  expect(findLost(['mq-1', 'mq-2'], true)).toBe('mq-1-data, mq-2-data');
  expect(findLost([], true, STATE.slice(2))).toBeUndefined();
});

it.each([
  ['terraform plan -out=destroy.plan', {}, false],
  ['terraform apply -destroy=false', { TF_CLI_ARGS_plan: '-destroy' }, false],
  ['tofu -chdir=stack destroy', {}, true],
  ['terraform apply -destroy', {}, true],
  ['terraform plan --destroy=true', {}, true],
  ['terraform plan', { TF_CLI_ARGS_plan: "-no-color '-destroy'" }, true],
  [undefined, {}, true],
])('%s with %j may be a destroy: %s', (command, variables, expected) => {
  expect(mayDestroy(command?.split(' '), variables)).toBe(expected);
});
