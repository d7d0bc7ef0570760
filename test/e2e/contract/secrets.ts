import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { run } from '../../../scripts/command';

const LOOK_MILLISECONDS = 500;

/** The parts of the synthesised stack and of the state that are read here. */
interface Generated {
  readonly triggers_replace?: unknown;
}
interface StateResource {
  readonly name: string;
  readonly instances: readonly { readonly attributes: { readonly triggers_replace?: { value: string } } }[];
}

/**
 * Lists the values of all secrets that the stack `local` in `directory` has generated, including those that
 * only the servers use.
 */
export function generatedSecrets(directory: string): string[] {
  const read = (path: string): unknown => JSON.parse(readFileSync(join(directory, path), 'utf8'));
  const { resource } = read('cdktf.out/stacks/local/cdk.tf.json') as {
    resource: { terraform_data: Readonly<Record<string, Generated>> };
  };
  const { resources } = read('terraform.local.tfstate') as { resources: readonly StateResource[] };
  return resources
    .filter(({ name }) =>
      JSON.stringify(resource.terraform_data[name]?.triggers_replace ?? '').includes('uuid()'),
    )
    .map(({ instances }) => instances[0]?.attributes.triggers_replace?.value ?? '');
}

/** Returns whether `text` contains a secret, as plain text or within a longer Base64 string. */
export function shows(text: string, secret: string): boolean {
  // The last group of four characters depends on what follows.
  const encoded = [0, 1, 2].map((from) => Buffer.from(secret.slice(from)).toString('base64').slice(0, -4));
  return [secret, ...encoded].some((form) => text.includes(form));
}

/** Returns the contents of all files that synth has written in `directory`. */
export function synthesisedText(directory: string): string {
  return readdirSync(join(directory, 'cdktf.out'), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && !entry.parentPath.includes('/.terraform'))
    .map((entry) => readFileSync(join(entry.parentPath, entry.name), 'utf8'))
    .join('\n');
}

/** Returns the standard output and standard error logs of `containers`. */
export async function logsOf(containers: readonly string[]): Promise<string> {
  const logs = await Promise.all(containers.map((name) => run('docker', ['logs', name])));
  const failed = logs.find(({ code }) => code !== 0);
  if (failed !== undefined) throw new Error(failed.output);
  return logs.map(({ output }) => output).join('\n');
}

/** Collects the command lines of this machine's processes, which include those in containers. */
export class CommandLines {
  private readonly seen = new Set<string>();

  public get text(): string {
    return [...this.seen].join('\n');
  }

  /** Samples the process list twice a second while `work` runs, and once afterwards. */
  public async during<Result>(work: Promise<Result>): Promise<Result> {
    const timer = setInterval(() => {
      this.look();
    }, LOOK_MILLISECONDS);
    const result = await work.finally(() => {
      clearInterval(timer);
    });
    this.look();
    return result;
  }

  /** Reads `/proc` directly, because starting `ps` twice a second would use a tenth of the CPU. */
  private look(): void {
    for (const id of readdirSync('/proc').filter((name) => /^\d+$/.test(name))) {
      try {
        this.seen.add(readFileSync(`/proc/${id}/cmdline`, 'utf8').replaceAll('\0', ' '));
      } catch {
        // The process has ended.
      }
    }
  }
}
