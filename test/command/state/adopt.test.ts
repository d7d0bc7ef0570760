import { createHash } from 'node:crypto';
import { DockerPlatform, ValkeyReplication } from '../../../lib';
import { adoptCommand } from '../../../lib/command/state/adopt';
import { DockerCommand } from '../../../lib/rollout/agent/engine/docker-command';
import { addBackedUpCache } from '../backup/backed-up-cache';
import { Outcome, StubProject } from '../stub-project';

const project = new StubProject(addBackedUpCache);
const answers = { secrets: {}, owner: 'state' };

it.each([
  ['', false],
  ['--yes', true],
])('adopt with %j gives up a backup key that no host has: %s', async (flag, isWritten) => {
  const { error, isStateWritten } = await project.run(adoptCommand(), flag, { answers, state: [] });
  expect(error).toMatch(/No host has these secrets.*backup_key/);
  expect(isStateWritten).toBe(isWritten);
});

it('adopt --yes does not overwrite a state that has its clusters', async () => {
  const { error, isStateWritten } = await project.run(adoptCommand(), '--yes', { answers });
  expect(error).toContain('nothing to adopt');
  expect(isStateWritten).toBe(false);
});

describe('on Docker', () => {
  const SUBNET = '172.29.7.0/24';
  const SEED = 'seed of the state';
  const docker = new StubProject((stack) => {
    const platform = new DockerPlatform(stack, 'docker', { subnet: SUBNET });
    new ValkeyReplication(stack, 'cache', { platform }).addUser('app');
  });

  const digest = (text: string): string => createHash('sha256').update(text).digest('hex');

  /** Adopts into a state that has only the secret from which the user's password is derived. */
  function adopt({ subnet = SUBNET, seedOnHosts = SEED }): Promise<Outcome> {
    vi.spyOn(DockerCommand.prototype, 'require').mockResolvedValue(`network-id ${subnet} owner-id\n`);
    const state = docker
      .createState()
      .filter(({ name }) => name.includes('user-passwords'))
      .map((each) => ({
        ...each,
        instances: [{ attributes: { id: '1', triggers_replace: { value: SEED } } }],
      }));
    const password = digest(digest('app').slice(0, 32) + seedOnHosts);
    return docker.run(adoptCommand(), '--yes', { answers: { secrets: { 'user-app': password } }, state });
  }

  it.each([
    [SEED, false],
    ['seed of a failed deploy', true],
  ])("with passwords from the %s, reports the state's secret as lost: %s", async (seedOnHosts, isLost) => {
    const { error, isStateWritten } = await adopt({ seedOnHosts });
    expect([error.includes('user-passwords'), isStateWritten], error).toEqual([isLost, true]);
  });

  it('rejects a network with another subnet, and leaves the state unchanged', async () => {
    const { error, isStateWritten } = await adopt({ subnet: '172.29.8.0/24' });
    expect(error).toContain("Set subnet: '172.29.8.0/24' on its platform.");
    expect(isStateWritten).toBe(false);
  });
});
