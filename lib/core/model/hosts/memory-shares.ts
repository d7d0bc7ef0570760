import { cacheLastResult } from '../cache-last-result';
import { GroupSpec, HostSpec } from './host';
import { ServiceSpec } from './service';
import { memoryOf } from './services';

/** What the hosts of one machine need of its memory. */
interface Demand {
  hosts: number;
  /** The number of services with a `memoryShare`. */
  shares: number;
  /** The memory of all other services. */
  reservedMiB: number;
}

/** Tells each service with a `memoryShare` what else runs on its machine, whose size it finds itself. */
export class MemoryShares {
  private readonly hostsByGroup = new Map<string, readonly HostSpec[]>();
  private demands: ReadonlyMap<string, Demand> | undefined;

  /** @param machineOf returns the same string for all hosts of one machine */
  public constructor(private readonly machineOf: (host: HostSpec) => string) {}

  /** Counts the hosts of a group. Call it again whenever their services change. */
  public count({ name, hosts }: GroupSpec): void {
    this.hostsByGroup.set(name, hosts);
    this.demands = undefined;
  }

  /** Returns `spec` with the shares that follow from all groups, including those that are counted later. */
  public applyTo(spec: () => GroupSpec): () => GroupSpec {
    const apply = cacheLastResult(
      ([group, demands]: readonly [GroupSpec, ReadonlyMap<string, Demand>]): GroupSpec => ({
        ...group,
        hosts: group.hosts.map((host) => ({
          ...host,
          services: host.services.map((each) => withShare(each, demands.get(this.machineOf(host)))),
        })),
      }),
      (one, other) => one[0] === other[0] && one[1] === other[1],
    );
    return () => {
      const group = spec();
      const hasShare = group.hosts.some(({ services }) => services.some(({ memoryShare }) => memoryShare));
      return hasShare ? apply([group, (this.demands ??= this.addUp())]) : group;
    };
  }

  private addUp(): ReadonlyMap<string, Demand> {
    const demands = new Map<string, Demand>();
    for (const host of [...this.hostsByGroup.values()].flat()) {
      const demand = demands.get(this.machineOf(host)) ?? { hosts: 0, shares: 0, reservedMiB: 0 };
      const others = host.services.filter(({ memoryShare }) => memoryShare === undefined);
      demand.hosts += 1;
      demand.shares += host.services.length - others.length;
      demand.reservedMiB += memoryOf(others);
      demands.set(this.machineOf(host), demand);
    }
    return demands;
  }
}

function withShare(service: ServiceSpec, demand: Demand | undefined): ServiceSpec {
  const { memoryShare: { file } = {}, files, operations } = service;
  if (file === undefined || demand === undefined || demand.hosts === 1) return service;
  const variables = [`MEMORY_RESERVED_MIB=${demand.reservedMiB}`, `MEMORY_SHARES=${demand.shares}`];
  const { fits } = operations;
  return {
    ...service,
    files: [...files, { ...file, text: `${file.text}${variables.join('\n')}\n` }],
    operations: { ...operations, ...(fits && { fits: ['env', ...variables, ...fits] }) },
  };
}
