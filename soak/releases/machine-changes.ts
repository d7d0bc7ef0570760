/** Shows what an upgrade did to machines. */
import { expect } from 'vitest';
import { AlicloudProvider, Machine } from '../../simulator/lib';

/** systemd's id of the message that a unit has started. */
const UNIT_STARTED = '39f53479d3a045ac8e11786248231fbf';

/** Lists the running containers of a machine, sorted. */
export async function listContainers(machine: Machine): Promise<readonly string[]> {
  return (await machine.execOrThrow("docker ps --format '{{.Names}}'")).split('\n').sort();
}

/** Lists a container of the machine once for each start since a time in milliseconds, sorted. */
async function listStarts(machine: Machine, since: number): Promise<readonly string[]> {
  const containers = await listContainers(machine);
  const units = await machine.execOrThrow(
    `journalctl --since=@${Math.floor(since / 1000)} --output=cat --output-fields=UNIT MESSAGE_ID=${UNIT_STARTED}`,
  );
  return units
    .split('\n')
    .map((unit) => unit.replace(/\.service$/, ''))
    .filter((name) => containers.includes(name))
    .sort();
}

/** Runs `work`, and expects that it starts each container of `machines` exactly once. */
export async function expectOneStartEach(
  machines: readonly Machine[],
  work: () => Promise<unknown>,
): Promise<void> {
  const since = Date.now();
  await work();
  for (const machine of machines)
    expect(await listStarts(machine, since)).toEqual(await listContainers(machine));
}

/** Lists every creation and deletion of a machine, a disk or a bucket. */
export function listPurchases({ journal }: AlicloudProvider): readonly string[] {
  return journal
    .filter(({ operation, type }) => /create|delete/.test(operation) && /instance|disk|bucket$/.test(type))
    .map(({ operation, type }) => `${operation} ${type}`);
}
