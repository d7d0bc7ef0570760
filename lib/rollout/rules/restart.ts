import { IGroupControl, IServiceControl, RollOutIo } from './control';
import { Found } from './making';
import { brokenOf } from './order';
import { RollOver } from './roll-over';
import { Target, targetsOf } from './targets';

const UNCHANGED = { presence: 'running', settings: [], current: true, fullStop: [] } as const;

/**
 * Restarts the `chosen` services through the gates of a roll-out, host by host. Delivers nothing.
 * @param reason is printed with each restart
 * @throws RollOutError at the first host that must not stop, or does not serve again in time
 */
export async function restart(
  group: IGroupControl,
  chosen: (target: Target) => boolean,
  reason: string,
  io: RollOutIo,
): Promise<void> {
  const print = (line: string): void => {
    // No file has changed.
    if (!line.endsWith(`: changed ${reason}`)) io.print(line);
  };
  const run = { group, io: { ...io, print } };
  const targets = targetsOf(group);
  const all = targets.map((target): Found => ({
    ...target,
    service: due(target.service, reason),
    state: UNCHANGED,
  }));
  const rolled = all.filter((_, index) => targets.slice(index, index + 1).some(chosen));
  await new RollOver(run, all, rolled, await brokenOf(run, all)).roll([]);
}

/** Presents `service` as one whose only change is a restart. */
function due(service: IServiceControl, reason: string): IServiceControl {
  const put: IServiceControl['put'] = () => Promise.resolve([{ effect: 'restart', path: reason }]);
  return new Proxy(service, {
    get: (own, name) => {
      const member: unknown = name === 'put' ? put : Reflect.get(own, name);
      return typeof member === 'function' ? (member.bind(own) as unknown) : member;
    },
  });
}
