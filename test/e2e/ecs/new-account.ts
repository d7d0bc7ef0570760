import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { CommandResult, run } from '../../../scripts/command';
import { ROOT } from '../../../scripts/load';
import { CloudServices } from '../../../simulator/lib';
import { prodFile } from '../../stacks/prod-file';
import { NeighbourSettings } from '../apps/neighbours';
import { ScriptedCloud } from './scripted-cloud';
import { joinLines } from '../support/terraform-output';

const BILLABLE = [
  'instance',
  'ecs_disk',
  'slb_load_balancer',
  'nlb_load_balancer',
  'nat_gateway',
  'eip_address',
  'pvtz_zone',
];
/** Unsets the keys of `prod.yaml` that tests set themselves where they are about them. */
const DEFAULTS = { imageBucket: undefined, natGateway: undefined };
const ENVIRONMENTS = `const { App } = require('cdktf');
const { addEnvironment, readEnvironments, runApp } = require(${JSON.stringify(join(ROOT, 'dist/lib/environments'))});
runApp(() => {
  const app = new App();
  for (const each of readEnvironments('environments', process.env, console.error)) addEnvironment(app, each);
  return app;
});`;

/** A project with the environment `prod`, and an empty account whose machines run no brokers. */
export class NewAccount {
  public static async start(): Promise<NewAccount> {
    const cloud = new ScriptedCloud();
    await cloud.start();
    const folder = mkdtempSync(join(tmpdir(), 'new-account-'));
    return new NewAccount(cloud, folder, await CloudServices.start(cloud.provider, '127.0.0.1', folder));
  }

  /** Additional environment variables for all commands. */
  public variables: Readonly<Record<string, string>> = {};

  /** The stack in which Terraform runs. */
  public stack = 'prod';

  private constructor(
    public readonly cloud: ScriptedCloud,
    public readonly folder: string,
    private readonly services: CloudServices,
  ) {
    symlinkSync(join(ROOT, 'node_modules'), join(folder, 'node_modules'));
    mkdirSync(join(folder, 'environments'));
    writeFileSync(join(folder, 'main.cjs'), ENVIRONMENTS);
    writeFileSync(join(folder, 'cdktf.json'), JSON.stringify({ app: 'node main.cjs' }));
    this.configure({});
  }

  /** Creates another project in this account, with its own state and home folder. */
  public addProject(): NewAccount {
    const project = new NewAccount(this.cloud, mkdtempSync(join(this.folder, 'project-')), this.services);
    project.variables = { HOME: project.folder };
    return project;
  }

  /** Replaces the program with the app `neighbours`. */
  public useNeighbours(settings: NeighbourSettings): void {
    const app = JSON.stringify(join(ROOT, 'dist/test/e2e/apps/neighbours.js'));
    writeFileSync(join(this.folder, 'main.cjs'), `require(${app}).synthesise(${JSON.stringify(settings)});`);
    const project = { app: 'node main.cjs', terraformModules: ['./reports'] };
    writeFileSync(join(this.folder, 'cdktf.json'), JSON.stringify(project));
  }

  /** Lists the types of the resources that cost money. */
  public get billed(): readonly string[] {
    return BILLABLE.flatMap((type) => this.cloud.provider.resources(`alicloud_${type}`).map(() => type));
  }

  /** Writes the project's own `prod.yaml`, with `changes` at its top level and `keys` in its cluster's entry. */
  public configure(changes: object, keys: object = {}): void {
    this.write(prodFile(keys, { ...DEFAULTS, ...changes }));
  }

  /** Replaces `prod.yaml`. */
  public write(settings: object): void {
    writeFileSync(join(this.folder, 'environments/prod.yaml'), stringify(settings));
  }

  public brokers(...words: readonly string[]): Promise<CommandResult> {
    return this.run(process.execPath, join(ROOT, 'dist/lib/command/main.js'), ...words);
  }

  /** Synthesises, and runs Terraform. Its output is on one line. */
  public async terraform(...words: readonly string[]): Promise<CommandResult> {
    const inStack = (command = '', ...rest: readonly string[]): Promise<CommandResult> =>
      this.run('terraform', `-chdir=cdktf.out/stacks/${this.stack}`, command, '-no-color', ...rest);
    for (const step of [() => this.run(process.execPath, 'main.cjs'), () => inStack('init')]) {
      const result = await step();
      if (result.code !== 0) throw new Error(result.output);
    }
    const result = await inStack(...words);
    return { ...result, output: joinLines(result.output) };
  }

  public deploy(): Promise<CommandResult> {
    return this.terraform('apply', '-auto-approve');
  }

  public remove(): void {
    this.services.stop();
    this.cloud.remove();
    rmSync(this.folder, { recursive: true });
  }

  private run(program: string, ...words: readonly string[]): Promise<CommandResult> {
    const cloud = { ...this.cloud.provider.environment, ...this.services.environment };
    const env = { ...process.env, CHECKPOINT_DISABLE: '1', ...cloud, ...this.variables };
    return run(program, words, { cwd: this.folder, env });
  }
}
