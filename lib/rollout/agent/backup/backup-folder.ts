/** Finds out whether all hosts of a group see the same backup folder. */
import { BACKUP_SIDECAR } from '../../../core/model/product/backup';
import { CommandResult } from '../engine/engine';
import { inlineScript } from '../engine/inline-script';
import { DeclaredGroup, DeclaredService } from '../request';
import { Container } from '../service/service-command';

/** Matches the folders that the library itself mounts into every container. */
const OWN_FOLDER = /^\/(?:etc|opt)\/brokers(?:\/|$)/;
/** An NFS client shows another client's new file after up to 60 s. */
const VISIBLE_SECONDS = 120;
/** A share whose server is down does not answer. */
const LIMIT_SECONDS = 15;

/** The fix for a backup folder that differs between machines. */
export const SHARE_FIX =
  'mount the same network share there on all machines, or use Backup.s3 (backup.to.kind: s3 in YAML)';

/** A folder of the machine, and its path in the backup sidecar. */
export interface BackupFolder {
  readonly onMachine: string;
  readonly inSidecar: string;
}

/** A backup sidecar with its host. */
export interface PlacedSidecar {
  readonly host: string;
  readonly service: Container;
}

/** A repository as one machine or sidecar sees it. */
interface View {
  /** Is empty without a repository. */
  readonly digest: string;
  /** The newest first. */
  readonly snapshots: readonly { readonly id: string; readonly ageSeconds: number }[];
}

/** Returns undefined for another service, and for a sidecar that writes to a bucket. */
export function findBackupFolder({ name, settings }: DeclaredService): BackupFolder | undefined {
  if (name !== BACKUP_SIDECAR) return undefined;
  const found = Object.entries(settings.volumes).find(([folder]) => !OWN_FOLDER.test(folder));
  return found && { onMachine: found[0], inSidecar: found[1] };
}

/** Returns the folder of a sidecar whose hosts are on different machines. */
export function findMachineFolder({ engine, declared }: Container): BackupFolder | undefined {
  return engine.runOnMachine && findBackupFolder(declared);
}

/** Lists the backup sidecars of `hosts`. */
export function listSidecars<Service extends Container & { readonly name: string }>(
  hosts: readonly { readonly name: string; readonly services: readonly Service[] }[],
): readonly { readonly host: string; readonly service: Service }[] {
  return hosts.flatMap(({ name: host, services }) =>
    services.flatMap((service) => (service.name === BACKUP_SIDECAR ? { host, service } : [])),
  );
}

/**
 * Says how the backup folders of `sidecars` differ, with the fix. Ignores those that do not answer.
 * Changes nothing, needs no script on the hosts, and never throws.
 */
export async function compareBackupFolders(
  group: Pick<DeclaredGroup, 'name' | 'stack'>,
  sidecars: readonly PlacedSidecar[],
): Promise<string | undefined> {
  const all = await Promise.all(
    sidecars.map(async ({ host, service }) => {
      const folder = findMachineFolder(service);
      if (folder === undefined) return [];
      const { engine, container } = service;
      const look = (path: string): readonly string[] =>
        inlineScript('rollout-backup-folder', path, group.name);
      const [machine, sidecar] = await Promise.all([
        readView(engine.runOnMachine?.(look(folder.onMachine), LIMIT_SECONDS)),
        readView(engine.exec(container, look(folder.inSidecar), { limitSeconds: LIMIT_SECONDS })),
      ]);
      return machine === undefined ? [] : [{ host, path: folder.onMachine, machine, sidecar }];
    }),
  );
  const views = all.flat();
  const path = views[0]?.path ?? '';
  const parts: { readonly view: View; readonly hosts: string[] }[] = [];
  for (const { host, machine } of views) {
    const part = parts.find(({ view }) => isSame(view, machine));
    if (part === undefined) parts.push({ view: machine, hosts: [host] });
    else part.hosts.push(host);
  }
  const restart = `npx cdktf-brokers restart ${group.stack}`;
  if (parts.length > 1) {
    const texts = parts.map(
      ({ view, hosts }, index) => `${describeRepository(view, parts.slice(0, index))} on ${hosts.join(', ')}`,
    );
    return (
      `the backup folder ${path} is not the same on all machines (${texts.join('; ')}), so a lost machine ` +
      `can take backups with it: ${SHARE_FIX}. After mounting it, restart those hosts: ${restart} HOST`
    );
  }
  // A container keeps the mount that it has started with.
  const stale = views.filter(({ machine, sidecar }) => sidecar !== undefined && !isSame(machine, sidecar));
  if (stale.length === 0) return undefined;
  return (
    `the backup folder ${path} was mounted or unmounted after the start of ` +
    `${stale.map(({ host }) => host).join(', ')}, whose backups still go to the previous folder: ` +
    `mount the share if it is missing, and then restart each of those hosts: ${restart} HOST`
  );
}

function describeRepository({ digest }: View, before: readonly { readonly view: View }[]): string {
  if (digest === '') return 'no repository';
  return before.some(({ view }) => view.digest !== '') ? 'another repository' : 'one repository';
}

async function readView(asked: Promise<CommandResult> | undefined): Promise<View | undefined> {
  const answer = await asked?.catch(() => undefined);
  if (answer?.code !== 0) return undefined;
  const [digest = '', ...lines] = answer.stdout.trim().split('\n');
  const snapshots = lines
    .map((line) => line.split(' '))
    .map(([age, id = '']) => ({ id, ageSeconds: Number(age) }));
  return { digest, snapshots };
}

/** Copies of one repository have the same digest, and differ from their next backup on. */
function isSame(one: View, other: View): boolean {
  return one.digest === other.digest && hasNewestOf(one, other) && hasNewestOf(other, one);
}

function hasNewestOf(view: View, { snapshots }: View): boolean {
  const newest = snapshots.find(({ ageSeconds }) => ageSeconds > VISIBLE_SECONDS);
  return newest === undefined || view.snapshots.some(({ id }) => id === newest.id);
}
