import { ErrorSubject, ValidationError } from '../core/model/errors';
import { HostSpec } from '../core/model/host';

/** GiB for each virtual core of the families that are named after them; see "Classification and naming of instance types". */
const GIB_A_CORE: Readonly<Record<string, number>> = { c: 2, g: 4, r: 8 };
/** Cores of the sizes that have no number before `xlarge`. */
const CORES: Readonly<Record<string, number>> = { small: 1, large: 2, xlarge: 4 };

/** Memory of an instance type in MiB, where its name tells it, e.g. of `ecs.g8i.large` and `ecs.e-c1m2.large`. */
export function memoryOfType(instanceType: string): number | undefined {
  const [, family = '', size = ''] = instanceType.split('.');
  const [, cores, gib] = /-l?c(\d+)m(\d+)$/.exec(family) ?? [];
  const ratio =
    cores === undefined ? GIB_A_CORE[/^([a-z])\d/.exec(family)?.[1] ?? ''] : Number(gib) / Number(cores);
  const times = /^(\d+)xlarge$/.exec(size)?.[1];
  const count = times === undefined ? CORES[size] : 4 * Number(times);
  return ratio === undefined || count === undefined ? undefined : 1024 * ratio * count;
}

/**
 * Holds what the services of `host` are given against the machine, where its type tells the memory.
 * @throws ValidationError when they are given more than it has
 */
export function assertMemory(subject: ErrorSubject, host: HostSpec, instanceType: string): void {
  const has = memoryOfType(instanceType);
  const given = host.services.reduce(
    (sum, { memoryMiB, reservedMemoryMiB = 0 }) => sum + (memoryMiB ?? reservedMemoryMiB),
    0,
  );
  if (has === undefined || given <= has) return;
  throw new ValidationError(
    subject,
    `${host.name} gives its services ${given} MiB of memory, and ${instanceType} has ${has}: ` +
      'use less memoryMiB or a larger instanceType',
  );
}
