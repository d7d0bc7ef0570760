import { spawnSync } from 'node:child_process';
import {
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { ROOT } from '../docs/repository';

/** Starts the app as the CDKTF command does, and runs no Terraform. */
const CDKTF = `const { app, context } = require('./cdktf.json');
const env = { ...process.env, CDKTF_OUTDIR: 'cdktf.out', CDKTF_CONTEXT_JSON: JSON.stringify(context) };
process.exitCode = require('node:child_process').spawnSync(app, { shell: true, env, stdio: 'inherit' }).status;`;

/** A project with its own home folder, which is removed after the test. */
export class TestProject {
  public readonly folder = mkdtempSync(join(tmpdir(), 'brokers-project-'));

  /** @param code may use `app`, its `stack` named `shop`, and `brokers` */
  public constructor(code: string, context: object = {}) {
    onTestFinished(() => {
      rmSync(this.folder, { recursive: true });
    });
    mkdirSync(join(this.folder, 'node_modules'));
    symlinkSync(ROOT, join(this.folder, 'node_modules/cdktf-brokers'));
    for (const name of ['node_modules/cdktf', 'node_modules/constructs'])
      symlinkSync(join(ROOT, name), join(this.folder, name));
    const settings = {
      language: 'typescript',
      app: 'node app.js',
      projectId: 'test',
      sendCrashReports: 'false',
    };
    this.write('cdktf.json', JSON.stringify({ ...settings, context }));
    this.write('cdktf.js', CDKTF);
    this.write(
      'app.js',
      `const [{ App, TerraformStack }, brokers] = [require('cdktf'), require('cdktf-brokers')];
      require('cdktf-brokers/environments').runApp(() => {
        const app = new App();
        const stack = new TerraformStack(app, 'shop');
        ${code}
        return app;
      });`,
    );
  }

  /** Writes a file that looks old, so that nothing waits for its writer. */
  public write(name: string, text: string): void {
    const path = join(this.folder, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
    utimesSync(path, 0, 0);
  }

  public read(name: string): string {
    return readFileSync(join(this.folder, name), 'utf8');
  }

  /** Runs Node.js in the project, or in its folder `below`. */
  public run(
    args: readonly string[],
    variables: NodeJS.ProcessEnv = {},
    below = '',
  ): { status: number | null; output: string } {
    const env = {
      PATH: process.env['PATH'],
      HOME: join(this.folder, 'home'),
      CHECKPOINT_DISABLE: '1',
      ...variables,
    };
    const cwd = join(this.folder, below);
    const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd, env, encoding: 'utf8' });
    return { status, output: stdout + stderr };
  }

  /** Runs the program of a data source, as a plan does. */
  public query(
    name: string,
    variables: NodeJS.ProcessEnv = {},
    stack = 'shop',
  ): ReturnType<TestProject['run']> {
    const { data } = JSON.parse(this.read(`cdktf.out/stacks/${stack}/cdk.tf.json`)) as {
      data: { external: Record<string, { program: string[] }> };
    };
    return this.run(data.external[name]?.program.slice(1) ?? [name], variables, `cdktf.out/stacks/${stack}`);
  }
}
