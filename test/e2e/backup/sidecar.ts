import { randomBytes } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join, parse } from 'node:path';
import { BACKUP_SOFTWARE } from '../../../lib/backup/sidecars';
import { ImageBuilder } from '../../../lib/images/image-builder';
import { buildSpecFor, RECIPES_FOLDER } from '../../../lib/images/recipes';
import { DockerCommand } from '../../../lib/rollout/agent/engine/docker-command';
import { SidecarState } from '../../../lib/rollout/operator/backup/backup-status';
import { StoredBackup } from '../../../lib/rollout/operator/backup/stored-backup';
import { CommandResult, must, run } from '../../../scripts/command';
import { ROOT } from '../../../scripts/load';

const BIN = '/opt/brokers/bin';
const SCRIPTS = 'lib/backup/node';
const SETTINGS = {
  ...{
    group: 'cache',
    product: 'files',
    file: 'data',
    rank: 0,
    hosts: 1,
    format: 1,
    everySeconds: 60,
    keep: 2,
  },
  ...{ repositories: '/mounted', options: [], variables: {}, byRole: false },
};

/**
 * Runs the backup sidecar's scripts and restic in one container, next to a fake server that keeps its data in
 * a file.
 */
export class Sidecar {
  public static readonly COURIER = [`${BIN}/backup-courier`, '/var/lib/files/restore'];

  /** @param commit the commit whose scripts the sidecar starts with */
  public static async start(name: string, commit: string, network = 'none'): Promise<Sidecar> {
    const props = { recipes: RECIPES_FOLDER, mirrors: {}, print: () => undefined };
    const image = await new ImageBuilder(new DockerCommand(), props).provide(
      buildSpecFor(name, BACKUP_SOFTWARE),
    );
    const sidecar = new Sidecar(name);
    await sidecar.remove();
    await must(
      'docker',
      'run',
      '--detach',
      '--init',
      `--network=${network}`,
      `--name=${name}`,
      image,
      'sleep',
      '3600',
    );
    await sidecar.put('/etc/brokers/secrets/backup-key', 'key');
    await sidecar.put('/etc/brokers/secrets/backup-link', 'link');
    await sidecar.put('/etc/backup/settings.json', JSON.stringify(SETTINGS));
    await sidecar.put('/run/brokers/backup-state', '{"started":0}');
    await sidecar.put(`${BIN}/file-server`, readFileSync(join(__dirname, 'file-server.sh'), 'utf8'));
    const paths = await must('git', '-C', ROOT, 'ls-tree', '--name-only', commit, `${SCRIPTS}/`);
    await sidecar.install(paths.split('\n'), (path) => must('git', '-C', ROOT, 'show', `${commit}:${path}`));
    await must(
      'docker',
      'exec',
      '--detach',
      name,
      ...Sidecar.COURIER,
      'start',
      `${BIN}/file-server`,
      'sleep',
      '3600',
    );
    return sidecar;
  }

  private constructor(private readonly name: string) {}

  /** Installs the current scripts and settings without a restart, as a deploy does. */
  public async upgrade(): Promise<void> {
    const paths = readdirSync(join(ROOT, SCRIPTS)).filter((file) => /\.(?:py|sh)$/.test(file));
    await this.install(
      paths.map((file) => `${SCRIPTS}/${file}`),
      (path) => Promise.resolve(readFileSync(join(ROOT, path), 'utf8')),
    );
    await this.configure({ stack: 'a,b', folder: '/mnt/mine' });
  }

  /** Installs settings that differ from the first ones by `changes`. */
  public configure(changes: object): Promise<void> {
    return this.put('/etc/backup/settings.json', JSON.stringify({ ...SETTINGS, ...changes }));
  }

  public exec(...words: readonly string[]): Promise<CommandResult> {
    return run('docker', ['exec', this.name, ...words]);
  }

  public node(...words: readonly string[]): Promise<CommandResult> {
    return this.exec(`${BIN}/backup-node`, ...words);
  }

  /** Runs an action that must succeed. */
  public ask(...words: readonly string[]): Promise<string> {
    return must('docker', 'exec', this.name, `${BIN}/backup-node`, ...words);
  }

  /** Runs the schedule until the container is removed. */
  public async serve(): Promise<void> {
    await must('docker', 'exec', '--detach', this.name, `${BIN}/backup-node`, 'serve');
  }

  /** Runs a shell command, with restic's repository and password set in the environment. */
  public shell(line: string): Promise<string> {
    const variables = ['--env=RESTIC_REPOSITORY=/mounted/cache', '--env=RESTIC_PASSWORD=key'];
    return must('docker', 'exec', ...variables, this.name, 'bash', '-c', line);
  }

  /** Gives the server new random data, so that nothing is deduplicated against an earlier backup. */
  public fill(keys: number): Promise<void> {
    return this.put('/var/lib/files/data', `${keys}\n${randomBytes(keys * 100).toString('hex')}`);
  }

  public async backups(): Promise<readonly StoredBackup[]> {
    return (await this.ask('list', 'cache')).split('\n').map((line) => JSON.parse(line) as StoredBackup);
  }

  public async state(): Promise<SidecarState> {
    return JSON.parse(await this.ask('state')) as SidecarState;
  }

  public async put(path: string, input: string): Promise<void> {
    const words = ['exec', '--interactive', this.name, 'install', '-D', '/dev/stdin', path];
    const { code, output } = await run('docker', words, { input });
    if (code !== 0) throw new Error(output);
  }

  public async remove(): Promise<void> {
    await run('docker', ['rm', '--force', this.name]);
  }

  private async install(paths: readonly string[], read: (path: string) => Promise<string>): Promise<void> {
    for (const path of [...paths, 'lib/core/node/node_command.py']) {
      const { name, base } = parse(path);
      await this.put(`${BIN}/${name.includes('_') ? base : name}`, await read(path));
    }
  }
}
