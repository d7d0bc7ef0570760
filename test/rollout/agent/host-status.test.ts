import { ContainerService } from '../../../lib/rollout/agent/container-service';
import { ServiceStatus } from '../../../lib/rollout/agent/service-status';
import { AgentError } from '../../../lib/rollout/agent/engine';
import { ContainerHost } from '../../../lib/rollout/agent/group-control';
import { hostStatuses } from '../../../lib/rollout/agent/host-status';

/** A host with one service, which reports its status or throws. */
function host(name: string, whyDown: () => string | undefined, status: ServiceStatus): ContainerHost {
  const service = {
    name: 'broker',
    whyDown: () => Promise.resolve().then(whyDown),
    status: (without: readonly string[]) => Promise.resolve({ ...status, role: without.join() }),
  };
  return { name, services: [service as unknown as ContainerService] };
}

describe('the status of hosts', () => {
  it('is reported for each host, and the others ignore one that does not answer', async () => {
    const serves: ServiceStatus = { differing: [] };
    const hosts = [
      host('one', () => undefined, serves),
      host(
        'two',
        () => {
          throw new AgentError('its container does not answer');
        },
        serves,
      ),
    ];
    expect(await hostStatuses(hosts)).toEqual([
      { host: 'one', service: 'broker', role: 'two', differing: [] },
      { host: 'two', service: 'broker', problem: 'its container does not answer', differing: [] },
    ]);
  });

  it('passes on an unexpected error', async () => {
    const broken = host(
      'one',
      () => {
        throw new TypeError('a mistake');
      },
      { differing: [] },
    );
    await expect(hostStatuses([broken])).rejects.toThrow('a mistake');
  });
});
