/** Finds data and backup folders that would not be there after a boot. */
import { AgentError } from '../../rollout/agent/agent-error';
import { findBackupFolder } from '../../rollout/agent/backup/backup-folder';
import { DeclaredService } from '../../rollout/agent/request';
import { execOrThrow, scriptCommand } from './commands';
import { IMachine } from './machine';

const IN_MEMORY = ['tmpfs', 'ramfs'];

/** A folder that would be missing after a reboot. */
export interface MountProblem {
  readonly text: string;
  readonly fix: string;
}

/** Lists the folders of the machine in which `services` write backups. */
export function backupFoldersOf(services: readonly DeclaredService[]): readonly string[] {
  return services.flatMap((service) => findBackupFolder(service)?.onMachine ?? []);
}

/** Asks `machine` about the mounts of `folders`. */
export async function mountProblems(
  machine: IMachine,
  folders: readonly string[],
): Promise<readonly MountProblem[]> {
  if (folders.length === 0) return [];
  const command = scriptCommand('machine-mounts', ...new Set(folders));
  return mountProblemsIn(await execOrThrow(machine, command, `the mounts of ${machine.name} cannot be read`));
}

/** @throws AgentError if one of `folders` would not be there after a boot */
export async function assertMountsReturn(machine: IMachine, folders: readonly string[]): Promise<void> {
  const problems = await mountProblems(machine, folders);
  if (problems.length === 0) return;
  const reasons = problems.map(({ text, fix }) => `  ${text}: ${fix}`);
  throw new AgentError([`${machine.name} was not rebooted:`, ...reasons].join('\n'));
}

/** Evaluates the output of `machine-mounts`. */
export function mountProblemsIn(output: string): readonly MountProblem[] {
  return output.split('\n').flatMap((line) => {
    const [folder = '', point, type = '', atBoot = ''] = line.split('\t');
    return point === undefined ? [] : (problemOf(folder, point, type, atBoot) ?? []);
  });
}

function problemOf(folder: string, point: string, type: string, atBoot: string): MountProblem | undefined {
  const place = folder === point ? `${folder} is a mount` : `${folder} is on the mount ${point}`;
  if (IN_MEMORY.includes(type))
    return { text: `${place}, a ${type} that a boot empties`, fix: 'choose a folder on a disk' };
  if (type === 'none')
    return { text: `${place}, which /etc/fstab lists and which is not mounted`, fix: `mount ${point}` };
  const fix = new Map([
    ['nothing', `add ${point} to /etc/fstab, or enable a mount unit for it`],
    ['noauto', `remove noauto from the line of ${point} in /etc/fstab`],
    ['missing-device', `the line of ${point} in /etc/fstab names a device that does not exist: correct it`],
  ]).get(atBoot);
  return fix === undefined ? undefined : { text: `${place}, which will not come back after a boot`, fix };
}
