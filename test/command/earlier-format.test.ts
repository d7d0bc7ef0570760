// Runs the commands as processes. Their Docker socket has no listener, so an agent that starts says so.
import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { FORMAT_GUARD } from '../../lib/core/model/deployment/deployment-format';
import { keepDeployedManifest, MANIFEST, manifestIn } from '../../lib/rollout/stack/manifest';
import { ROOT } from '../docs/repository';

const cwd = mkdtempSync(join(tmpdir(), 'earlier-format-'));
const [STACK, DEPLOYED] = [join(cwd, 'cdktf.out/stacks/prod'), join(cwd, 'cdktf.out/deployed/prod')];
const PROGRAM = `
const { App, TerraformStack } = require(${JSON.stringify(join(ROOT, 'node_modules/cdktf'))});
const brokers = require(${JSON.stringify(join(ROOT, 'dist/lib'))});
const app = new App();
const stack = new TerraformStack(app, 'prod');
const platform = new brokers.DockerPlatform(stack, 'docker', { subnet: '172.30.0.0/24' });
const carts = new brokers.ValkeyReplication(stack, 'carts', { platform });
carts.addUser('shop', { keys: ['*'] });
new brokers.Backup(stack, 'backup', { of: [carts], to: brokers.Backup.folder('/mnt/backups') });
app.synth();`;
const DEPLOY_FIRST =
  'Stack prod was deployed in an earlier format, so this command has changed nothing.\n' +
  'Deploy first: npx cdktf deploy prod\n';
const AGENT_STARTED = /no-engine|Docker/;

function run(...words: readonly string[]): Promise<{ readonly code: unknown; readonly output: string }> {
  const env = { ...process.env, DOCKER_HOST: `unix://${cwd}/no-engine` };
  return new Promise((resolve) => {
    execFile(process.execPath, words, { cwd, env }, (error, stdout, stderr) => {
      resolve({ code: error?.code ?? 0, output: stdout + stderr });
    });
  });
}

const command = (line: string) => run(join(ROOT, 'dist/lib/command/main.js'), ...line.split(' '));

function resource(type: string, name: string, attributes: object = {}): object {
  return { mode: 'managed', type, name, instances: [{ attributes: { id: name, ...attributes } }] };
}

function writeState(...resources: readonly object[]): void {
  writeFileSync(join(cwd, 'terraform.prod.tfstate'), JSON.stringify({ version: 4, resources }));
}

let rollOut: object;

beforeAll(async () => {
  writeFileSync(join(cwd, 'cdktf.json'), JSON.stringify({ app: 'node main.js' }));
  writeFileSync(join(cwd, 'main.js'), PROGRAM);
  await run('main.js');
  rollOut = resource('terraform_data', manifestIn(STACK)[0]?.resource ?? '');
});
afterAll(() => {
  rmSync(cwd, { recursive: true });
});

describe('on a state without a record of its format', () => {
  beforeAll(() => {
    writeState(rollOut);
  });

  it.each([
    'restart carts',
    'repair',
    'repair --user shop',
    'drill carts --yes',
    'recover carts --yes',
    'admit carts',
    'restore carts --yes --from main.js',
    'backup now',
    'backup repair --yes',
    'replace carts-1 --yes --with-changes',
    'rotate user-passwords --yes --with-changes',
  ])('%s says to deploy first', async (line) => {
    const { code, output } = await command(line);
    expect(output).toContain(DEPLOY_FIRST);
    expect(output).not.toMatch(AGENT_STARTED);
    expect(code).toBe(1);
  });

  it.each([
    'status',
    'logs carts-1',
    'connect carts --user shop',
    'cli carts -- valkey-cli ping',
    'backup list',
  ])('%s asks the hosts', async (line) => {
    const { output } = await command(line);
    expect(output).toMatch(AGENT_STARTED);
    expect(output).not.toContain('earlier format');
  });
});

describe('restart', () => {
  it.each([
    ['docker_container', { name: 'carts-1' }],
    ['alicloud_instance', { instance_name: 'carts-1' }],
  ])('says to deploy first for a host of format 1, which is only a %s', async (type, attributes) => {
    writeState(resource(type, 'host', attributes));
    expect((await command('restart carts')).output).toBe(DEPLOY_FIRST);
  });

  it.each([
    ['nothing', () => []],
    [
      "only the user's resources",
      () => [
        resource('terraform_data', 'own'),
        resource('alicloud_instance', 'web', { instance_name: 'web' }),
      ],
    ],
    ['the format', () => [rollOut, resource('terraform_data', FORMAT_GUARD, { input: { value: '6' } })]],
  ])('asks the hosts if the state has %s', async (_, listResources) => {
    writeState(...listResources());
    const { output } = await command('restart carts');
    expect(output).toMatch(AGENT_STARTED);
    expect(output).not.toContain('earlier format');
  });
});

it('the record of the format waits for nothing, so that a deploy that fails also writes it', () => {
  const { resource: blocks } = JSON.parse(readFileSync(join(STACK, 'cdk.tf.json'), 'utf8')) as {
    readonly resource: { readonly terraform_data: Record<string, object> };
  };
  expect(blocks.terraform_data[FORMAT_GUARD]).toEqual({
    for_each: expect.not.stringContaining('terraform_data') as string,
    input: '${each.key}',
  });
});

describe('with the deployed agent of an earlier format', () => {
  beforeEach(() => {
    const environment = { BROKERS_REQUEST: 'request.json' };
    const entry = { kind: 'group', resource: 'carts', program: 'agent.js', action: 'operate', environment };
    mkdirSync(DEPLOYED, { recursive: true });
    writeFileSync(join(DEPLOYED, MANIFEST), JSON.stringify([entry]));
    writeState(rollOut);
  });

  it.each(['status', 'versions'])('%s uses the agent of the program', async (line) => {
    expect((await command(line)).output).toMatch(AGENT_STARTED);
  });

  it('the next deploy replaces it', () => {
    keepDeployedManifest(STACK);
    expect(manifestIn(DEPLOYED)).toEqual(manifestIn(STACK));
  });

  it('status says why it needs a program that runs, and prints its error', async () => {
    writeFileSync(join(cwd, 'main.js'), 'this does not compile');
    onTestFinished(() => {
      writeFileSync(join(cwd, 'main.js'), PROGRAM);
    });
    const { code, output } = await command('status');
    expect(output).toMatch(
      /^The last deploy of prod has an earlier format, .*\nSynth failed:[^]*SyntaxError/,
    );
    expect(code).toBe(1);
  });
});
