import { must } from '../../../scripts/command';
import { TOOLS_IMAGE } from '../checker/network-cut';

/** A small tmpfs folder on the Docker host that a test can fill. A container keeps it mounted. */
export class SmallFolder {
  public static async create(name: string): Promise<SmallFolder> {
    await must('docker', 'rm', '--force', name);
    await must(
      'docker',
      'volume',
      'create',
      '--opt=type=tmpfs',
      '--opt=device=tmpfs',
      '--opt=o=size=32m',
      name,
    );
    const options = [
      '--detach',
      `--name=${name}`,
      '--network=none',
      '--entrypoint=',
      `--volume=${name}:/folder`,
    ];
    await must('docker', 'run', ...options, TOOLS_IMAGE, 'sleep', 'infinity');
    return new SmallFolder(name, await must('docker', 'volume', 'inspect', '--format={{.Mountpoint}}', name));
  }

  private constructor(
    private readonly name: string,
    public readonly path: string,
  ) {}

  /** Runs `work` while the folder is almost full: a lock file still fits, but little else. */
  public async whileFull<Result>(work: () => Promise<Result>): Promise<Result> {
    const fill = 'cat /dev/zero >/folder/filler; truncate --size=-8K /folder/filler';
    await must('docker', 'exec', this.name, 'sh', '-c', fill);
    return work().finally(() => must('docker', 'exec', this.name, 'rm', '/folder/filler'));
  }

  public async remove(): Promise<void> {
    await must('docker', 'rm', '--force', this.name);
    await must('docker', 'volume', 'rm', this.name);
  }
}
