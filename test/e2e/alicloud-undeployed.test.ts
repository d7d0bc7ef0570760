/** Compares programs with the states that real Terraform writes for them. No host runs. */
import { App, LocalBackend, TerraformStack } from 'cdktf';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Secret } from '../../lib';
import { findUndeployedChanges } from '../../lib/command/project/undeployed-changes';
import { AlicloudProvider, startAlicloudProvider } from '../../simulator/lib';
import { Change, CHANGES, declareProgram } from '../core/terraform/undeployed-programs';
import { createTestFolder } from '../written-stack';
import { withoutCommands } from './support/resources-alone';
import { TerraformFolder } from './support/terraform';

let provider: AlicloudProvider;
let folder: TerraformFolder;

beforeEach(async () => {
  provider = await startAlicloudProvider();
  folder = new TerraformFolder();
});

afterEach(() => {
  vi.unstubAllEnvs();
  folder.remove();
  provider.stop();
});

function synthesise(declare: (app: App) => TerraformStack): string {
  const outdir = createTestFolder();
  const app = new App({ outdir });
  new LocalBackend(declare(app), { path: join(folder.directory, 'terraform.tfstate') });
  app.synth();
  return join(outdir, 'stacks', 'prod');
}

async function deploy(directory: string): Promise<void> {
  folder.write(withoutCommands(JSON.parse(readFileSync(join(directory, 'cdk.tf.json'), 'utf8')) as object));
  const { code, output } = await folder.apply(provider.environment);
  expect(code, output).toBe(0);
}

it.each([
  ['SSH', 'Kafka'],
  ['ECS', 'RabbitMQ'],
  ['shared ECS', 'ZooKeeper'],
] as const)('on %s, finds each change of %s, and none after its deploy', async (platform, product) => {
  const write = (change?: Change): string =>
    synthesise((app) => declareProgram(app, platform, product, change));
  await deploy(write());
  expect(await findUndeployedChanges(write())).toEqual({ resources: [] });
  for (const [name, change] of Object.entries(CHANGES))
    expect((await findUndeployedChanges(write(change))).resources, name).not.toEqual([]);
  await deploy(write(CHANGES['monitoring']));
  expect(await findUndeployedChanges(write(CHANGES['monitoring']))).toEqual({ resources: [] });
  expect((await findUndeployedChanges(write())).resources).not.toEqual([]);
});

it('finds a secret that has changed in a variable or a file, and says when it cannot tell', async () => {
  const file = join(createTestFolder(), 'secrets', 'cookie.txt');
  mkdirSync(join(file, '..'));
  const props = (stack: TerraformStack): object => ({
    administrator: { password: Secret.fromVariable(stack, 'password') },
    innerPassword: Secret.fromFile(file),
  });
  const add: Change['add'] = (_, __, cluster) => cluster.addUser('app');
  const write = (password: string | undefined, cookie: string): string => {
    vi.stubEnv('TF_VAR_password', password);
    writeFileSync(file, cookie.repeat(32));
    return synthesise((app) => declareProgram(app, 'SSH', 'RabbitMQ', { props, add }));
  };
  const changed = {
    resources: expect.arrayContaining([expect.stringMatching(/^terraform_data\./)]) as unknown,
  };
  await deploy(write('first-password', 'A'));
  expect(await findUndeployedChanges(write('first-password', 'A'))).toEqual({ resources: [] });
  expect(await findUndeployedChanges(write('second-password', 'A'))).toEqual(changed);
  expect(await findUndeployedChanges(write('first-password', 'B'))).toEqual(changed);
  expect(await findUndeployedChanges(write(undefined, 'A'))).toEqual({
    resources: [],
    problem: expect.stringContaining('TF_VAR_') as unknown,
  });
});
