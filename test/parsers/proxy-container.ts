import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { eventually } from '../../scripts/command';
import { engineImages } from '../../scripts/engine-images';
import { copyFiles } from './copy-files';

const run = promisify(execFile);

/** The result of a command. */
export interface Outcome {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs `docker` with `args`. A failure is returned, not thrown. */
export async function docker(...args: string[]): Promise<Outcome> {
  try {
    return { code: 0, ...(await run('docker', args, { maxBuffer: 1 << 26 })) };
  } catch (error) {
    const { code, stdout, stderr } = error as Outcome;
    return { code: typeof code === 'number' ? code : -1, stdout, stderr };
  }
}

async function must(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await docker(...args);
  if (code !== 0) throw new Error(`docker ${args.join(' ')}: ${stderr}`);
  return stdout;
}

/** A container of the proxy image. */
export class ProxyContainer {
  /**
   * Creates and starts a container.
   * @param options options for `docker create`
   * @param command replaces the image's own command
   * @param files files to copy in before the start, by absolute path; those under /opt are executable
   */
  public static async start(
    options: readonly string[],
    command: readonly string[],
    files: Readonly<Record<string, string>>,
  ): Promise<ProxyContainer> {
    const { proxy } = engineImages();
    const [entrypoint = '', ...rest] = command;
    const id = await must('create', '--init', ...options, '--entrypoint', entrypoint, proxy, ...rest);
    const container = new ProxyContainer(id.trim());
    await container.copy(files);
    await must('start', container.id);
    return container;
  }

  private constructor(public readonly id: string) {}

  public exec(...command: string[]): Promise<Outcome> {
    return docker('exec', this.id, ...command);
  }

  /** Works as `copyFiles`. */
  public copy(files: Readonly<Record<string, string>>): Promise<void> {
    return copyFiles(this.id, files);
  }

  /** Standard output and error so far. */
  public async logs(): Promise<string> {
    const { stdout, stderr } = await docker('logs', this.id);
    return stdout + stderr;
  }

  public async remove(): Promise<void> {
    await must('rm', '--force', '--volumes', this.id);
  }
}

/** Polls until `condition` holds. Fails after `seconds`, with `what` in the error message. */
export async function until(what: string, seconds: number, condition: () => Promise<boolean>): Promise<void> {
  await eventually(what, seconds, async () => ((await condition()) ? true : undefined));
}
