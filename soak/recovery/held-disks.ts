import { must } from '../../scripts/command';

/**
 * Mounts the volumes of other containers in a container that keeps running. Otherwise an in-memory volume
 * would be emptied when its container stops.
 */
export class HeldDisks {
  /** @param holder a name with the deployment's prefix, so that it is removed with the deployment */
  public static async of(holder: string, containers: readonly string[]): Promise<HeldDisks> {
    const format = '--format={{.Image}} {{range .Mounts}}{{if eq .Type "volume"}}{{.Name}}{{end}}{{end}}';
    const found = (await must('docker', 'inspect', format, ...containers)).split('\n');
    const mounts = containers.map((name, index) => `--volume=${found[index]?.split(' ')[1]}:/disks/${name}`);
    const options = ['--detach', '--network=none', '--no-healthcheck', '--entrypoint=sleep', ...mounts];
    await must('docker', 'run', `--name=${holder}`, ...options, found[0]?.split(' ')[0] ?? '', '3600');
    return new HeldDisks(holder);
  }

  private constructor(private readonly holder: string) {}

  /** Runs `script` in the volume of each container, and returns what it prints. */
  public async run(containers: readonly string[], script: string): Promise<string> {
    const printed: string[] = [];
    for (const name of containers)
      printed.push(
        await must('docker', 'exec', `--workdir=/disks/${name}`, this.holder, 'bash', '-ec', script),
      );
    return printed.join('\n');
  }

  /** Fills all but `kib` of the space with the file `filler`. Rejects a volume that is not in memory. */
  public async fill(containers: readonly string[], kib: number): Promise<void> {
    await this.run(
      containers,
      `[[ $(stat -f -c %T .) == tmpfs ]]; head -c $(($(stat -f -c '%a * %S' .) - ${kib} * 1024)) /dev/zero >filler`,
    );
  }
}
