import { groupControl } from '../../lib/docker/agent/docker-hosts';
import { AGENT_GROUP, AGENT_SETTINGS, FakeEngine } from './fake-engine';

const PASSED = 'container app-1 has ended during a check, and is replaced without it';
const FAILED = 'a command in its container was ended with code 137: try again';

/**
 * Inspects a service, and runs its check and the group's. Both end with code 137.
 * @param runs state and start time of the container before the checks, and after them
 */
async function checked(isFullStop: boolean, runs: readonly [string, string]): Promise<readonly string[]> {
  let [run] = runs;
  const engine = new FakeEngine((line) => {
    if (line.endsWith(' judge')) return { code: 137 };
    if (line.includes('node-pair')) return { stdout: isFullStop ? 'node-pair\n' : '' };
    if (line.includes('{{.State.Status}} {{.State.StartedAt}}')) return { stdout: run };
    if (line.includes('RestartCount')) return { stdout: 'running 0 0 first' };
    const place = ['running', 'net 172.29.0.11', 'app', JSON.stringify(AGENT_SETTINGS)];
    return line.startsWith('inspect') ? { stdout: place.join('\n') } : undefined;
  });
  const hosts = AGENT_GROUP.hosts.map((host) => ({
    ...host,
    services: host.services.map((each) => ({ ...each, operations: { ready: ['ready'], check: ['judge'] } })),
  }));
  const group = groupControl(engine, { ...AGENT_GROUP, hosts, checkCommand: ['judge'] });
  const service = group.hosts[0]?.services[0];
  expect(await service?.inspect()).toMatchObject({ fullStop: isFullStop ? ['tls.betweenNodes'] : [] });
  [, run] = runs;
  const answers = await Promise.allSettled([service?.check(), group.check?.('app-1')]);
  return answers.map((each) =>
    each.status === 'fulfilled' ? String(each.value) : (each.reason as Error).message,
  );
}

describe('a container that awaits a full stop', () => {
  it.each([
    ['running first', 'running second'],
    ['running first', 'restarting first'],
    ['restarting first', 'restarting first'],
  ])('passes the checks during which it goes from "%s" to "%s"', async (...runs) => {
    expect(await checked(true, runs)).toEqual([PASSED, PASSED]);
  });

  it('fails its checks if it runs on', async () => {
    expect(await checked(true, ['running first', 'running first'])).toEqual([FAILED, FAILED]);
  });
});

it('a container that is changed host by host fails the checks during which it ends', async () => {
  expect(await checked(false, ['running first', 'running second'])).toEqual([FAILED, FAILED]);
});
