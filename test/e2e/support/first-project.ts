import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CommandResult, must, run } from '../../../scripts/command';
import { EmptyProject } from '../../package/empty-project';
import { Login } from '../contract/row';
import { Product } from '../contract/rows';

/** A product, the arguments of one of its tools, and what that prints. */
export type ProductTool = readonly [Product, readonly string[], string];

/** Resolves to the output of a command, which must exit with code 0. */
export async function succeeding(ending: Promise<CommandResult>): Promise<string> {
  const { code, output } = await ending;
  expect(code, output).toBe(0);
  return output;
}

/** Reads the credentials in a URI. */
export function loginIn(uri: string): Login {
  const { host, username, password } = new URL(uri);
  return { endpoint: host, user: username, password };
}

/** Chooses Debian's builds for the machines of the project in `directory`, so that a deploy needs no registry. */
export function allowDebianBuilds(directory: string, program = 'main.mts'): void {
  for (const [name, place, line] of [
    [program, /(?<=(?:Ssh|Ecs)Platform\(\w+, '[\w-]+', \{)/g, " imageSource: 'debian',"],
    ['environments/prod.yaml', /^(?=clusters:)/m, 'imageSource: debian\n'],
  ] as const) {
    const file = join(directory, name);
    if (existsSync(file)) writeFileSync(file, readFileSync(file, 'utf8').replace(place, line));
  }
}

/** A project folder in which commands run as they would for a user who has only the installed package. */
export class FirstProject {
  /** Additional environment variables for every command. */
  public environment: NodeJS.ProcessEnv = {};
  public readonly directory: string;

  public constructor(
    private readonly installed: EmptyProject,
    private readonly product: Product,
  ) {
    this.directory = join(installed.directory, product);
  }

  /**
   * Runs `init`, passes the program through `edit`, and allows Debian's builds. Resolves to what the command
   * printed.
   */
  public async init(edit: (program: string) => string, ...options: readonly string[]): Promise<string> {
    mkdirSync(this.directory);
    const output = await succeeding(this.brokers('init', this.product, ...options));
    const program = join(this.directory, 'main.mts');
    writeFileSync(program, edit(readFileSync(program, 'utf8')));
    allowDebianBuilds(this.directory);
    return output;
  }

  public brokers(...words: readonly string[]): Promise<CommandResult> {
    const program = join(this.installed.installed('cdktf-brokers'), 'dist/lib/command/main.js');
    return this.run(process.execPath, program, ...words);
  }

  public cdktf(...words: readonly string[]): Promise<CommandResult> {
    return this.run('npx', 'cdktf', ...words);
  }

  /** Reads the variables that `connect` prints for the user `app`. */
  public async login(group: string): Promise<Login> {
    const text = await succeeding(this.brokers('connect', group, '--user', 'app', '--as', 'env'));
    const values = (text.match(/(?<==).*/g) ?? []).map((value) => value.replace(/^'|'$/g, ''));
    const [first = ''] = values;
    if (first.includes('://')) return loginIn(first);
    return { endpoint: first, user: values.at(-2) ?? '', password: values.at(-1) ?? '' };
  }

  /** Runs `support`, and resolves to the text of all files in its archive. */
  public async supportText(): Promise<string> {
    await succeeding(this.brokers('support', '--output', 'support.tgz'));
    return must('tar', '-xzOf', join(this.directory, 'support.tgz'));
  }

  private run(command: string, ...words: readonly string[]): Promise<CommandResult> {
    const env = { ...process.env, CI: '1', CHECKPOINT_DISABLE: '1', ...this.environment };
    return run(command, words, { cwd: this.directory, env });
  }
}
