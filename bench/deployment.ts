/** Deploys a stack called `local` with the real `cdktf` command, using the benchmark's name prefix. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { BenchError, run } from './command';
import { ROOT } from './names';
import { SynthesisedLocalStack } from './synthesised-stack';

export const CDKTF = join(ROOT, 'node_modules/cdktf-cli/bundle/bin/cdktf');

/** Returns the option for providers from a local folder, which offers no lock hashes. */
export function skipProviderLock(): string[] {
  return process.env['BROKERS_SKIP_PROVIDER_LOCK'] === '1' ? ['--skip-provider-lock'] : [];
}

/** Outputs of the local stack. */
export interface Outputs {
  readonly amqp_endpoint: string;
  readonly management_urls: readonly string[];
  readonly administrator_name: string;
  readonly administrator_password: string;
}

/** A log line and the time it was printed, in seconds since the start of the command. */
export interface TimedLine {
  readonly line: string;
  readonly seconds: number;
}

/** A deployment with its own temporary folder and state. `remove` deletes both. */
export class Deployment {
  private readonly directory = mkdtempSync(join(tmpdir(), 'brokers-bench-'));

  /** @param program the program in this folder that synthesises the stack */
  public constructor(
    private readonly program = 'local-app',
    context: object = {},
  ) {
    this.setContext(context);
  }

  /** Replaces the context of the following commands. */
  public setContext(context: object): void {
    const settings = {
      language: 'typescript',
      app: app(this.program),
      projectId: 'brokers-bench',
      sendCrashReports: 'false',
      context,
    };
    writeFileSync(join(this.directory, 'cdktf.json'), JSON.stringify(settings));
  }

  /** The stack that the last command synthesised. */
  public get stack(): SynthesisedLocalStack {
    return new SynthesisedLocalStack(join(this.directory, 'cdktf.out'));
  }

  /** Runs `cdktf deploy local`, which ends once the stack is healthy. @throws BenchError when it fails */
  public deploy(): Promise<readonly TimedLine[]> {
    return this.cdktf('deploy', 'local', '--auto-approve', ...skipProviderLock());
  }

  /** Runs `cdktf diff local`. @throws BenchError when it fails */
  public diff(): Promise<readonly TimedLine[]> {
    return this.cdktf('diff', 'local', ...skipProviderLock());
  }

  /** Returns the outputs, including sensitive ones. */
  public async outputs<Named = Outputs>(): Promise<Named> {
    const file = join(this.directory, 'outputs.json');
    const options = ['--outputs-file', file, '--outputs-file-include-sensitive-outputs'];
    await this.cdktf('output', 'local', ...options);
    return (JSON.parse(readFileSync(file, 'utf8')) as { readonly local: Named }).local;
  }

  /** Deletes the folder and the state. Use `sweep` to remove the Docker resources. */
  public remove(): void {
    rmSync(this.directory, { recursive: true, force: true });
  }

  private async cdktf(...args: readonly string[]): Promise<readonly TimedLine[]> {
    const lines: TimedLine[] = [];
    const started = performance.now();
    const { code, output } = await run(process.execPath, [CDKTF, ...args], {
      cwd: this.directory,
      env: { CI: '1', CHECKPOINT_DISABLE: '1' },
      onLine: (line) => lines.push({ line, seconds: (performance.now() - started) / 1000 }),
    });
    if (code !== 0) {
      throw new BenchError(
        `cdktf ${args[0] ?? ''} failed:\n${output.trim().split('\n').slice(-30).join('\n')}`,
      );
    }
    return [...lines, { line: 'done', seconds: (performance.now() - started) / 1000 }];
  }
}

/**
 * Returns the `app` command of the project's cdktf.json, including its compile step, but with the benchmark's
 * program as the last step.
 */
function app(program: string): string {
  const settings = JSON.parse(readFileSync(join(ROOT, 'cdktf.json'), 'utf8')) as { readonly app: string };
  const node = 'node --disable-warning=DEP0044';
  const end = ` && ${node} dist/stacks/main.js`;
  if (!settings.app.endsWith(end)) {
    throw new BenchError(
      `app in cdktf.json must end with "${end}", so that the bench can put its own stack there`,
    );
  }
  return `(cd '${ROOT}' && ${settings.app.slice(0, -end.length)}) && ${node} '${join(ROOT, `dist/bench/${program}.js`)}'`;
}
