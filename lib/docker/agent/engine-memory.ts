import { AgentError } from '../../rollout/agent/agent-error';
import { Engine } from '../../rollout/agent/engine/engine';
import { listContainersByLabels } from './docker-hosts';
import { HostMemory } from './input';
import { STACK_LABEL } from './labels';

/** Explains why `hosts` do not fit on an engine with `totalMiB`. Returns undefined if they fit. */
export function memoryShortage(hosts: HostMemory, totalMiB: number): string | undefined {
  const shares = Object.entries(hosts).filter(([, mib]) => mib > 0);
  const needed = shares.reduce((sum, [, mib]) => sum + mib, 0);
  if (needed <= totalMiB) return undefined;
  return (
    `the hosts need ${needed} MiB of memory (${shares.map((share) => share.join(' ')).join(', ')}), and the Docker engine has ${totalMiB} MiB. ` +
    `${adviseEngineMemory(needed)}, or use a lower memoryMiB or fewer hosts`
  );
}

/** Says how to give an engine enough memory for hosts that need `neededMiB`. */
export function adviseEngineMemory(neededMiB: number): string {
  // The kernel of the engine's virtual machine needs some of the memory.
  const gib = Math.ceil(neededMiB / 1024) + 1;
  return `Give it ${gib} GiB (Docker Desktop: Settings > Resources; Colima: colima stop && colima start --memory ${gib})`;
}

/**
 * Compares the hosts of a stack with the engine's memory.
 * Only warns unless a new host needs memory, since the deploy may repair what runs.
 * @throws AgentError with both figures
 */
export async function assertMemory(engine: Engine, stack: string, hosts: HostMemory): Promise<void> {
  const { stdout } = await engine.run(['info', '--format', '{{.MemTotal}}']);
  const totalMiB = Math.floor(Number(stdout) / 2 ** 20);
  const shortage = totalMiB > 0 ? memoryShortage(hosts, totalMiB) : undefined;
  if (shortage === undefined) return;
  const containers = await listContainersByLabels(engine, { [STACK_LABEL]: stack });
  const listing = ['volume', 'ls', `--filter=label=${STACK_LABEL}=${stack}`, '--format', '{{.Name}}'];
  const volumes = (await engine.require(listing, 'the Docker engine does not answer')).split('\n');
  const isNew = (name: string): boolean =>
    !containers.some(({ host }) => host === name) && !volumes.some((each) => each.startsWith(`${name}-`));
  if (Object.entries(hosts).some(([name, mib]) => mib > 0 && isNew(name))) throw new AgentError(shortage);
  console.log(`Warning: ${shortage}`);
}
