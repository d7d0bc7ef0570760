import { GroupRecovery } from '../../../lib/rollout/operator/recover';
import { IO, stubGroup } from './stub-group';

const steps = [{ host: 'mq-1', service: 'server', action: 'continue', effects: ['loses one queue'] }];

it('a recovery takes the confirmed step', async () => {
  const { group, commands } = stubGroup({ 'recover plan': { stdout: 'continue\nloses one queue' } });
  expect(await new GroupRecovery(group, IO).run({ command: 'recover', steps })).toBe(0);
  expect(commands).toContain('recover continue');
});

it('a recovery takes no step that would now lose more than was confirmed', async () => {
  const { group, commands } = stubGroup({ 'recover plan': { stdout: 'continue\nloses two queues' } });
  await expect(new GroupRecovery(group, IO).run({ command: 'recover', steps })).rejects.toThrow(
    'has changed since you confirmed',
  );
  expect(commands).toEqual(['recover plan']);
});
