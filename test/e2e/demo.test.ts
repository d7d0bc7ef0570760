import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { ROOT } from '../../scripts/load';
import { CommandResult, must, run } from '../../scripts/command';

const PREFIX = 'e2e-demo-';
const LEFT_OUT = ['node_modules', '.setup', '.git', 'cdktf.out', 'coverage'];
/** The images and the provider that are copied from the setup, so that the test runs only the demo itself. */
const SET_UP = ['images.json', 'providers', 'provider-in-use'];
const folder = mkdtempSync(join(tmpdir(), 'demo-'));

/**
 * Copies the checkout and renames its hosts and network, so that the test can run next to a user's own demo.
 */
function copyCheckout(): void {
  cpSync(ROOT, folder, {
    recursive: true,
    // Keeps the compiled files newer than their sources.
    preserveTimestamps: true,
    filter: (path) => !LEFT_OUT.includes(basename(path)) && !/^terraform\..*tfstate/.test(basename(path)),
  });
  symlinkSync(join(ROOT, 'node_modules'), join(folder, 'node_modules'));
  for (const name of SET_UP.filter((each) => existsSync(join(ROOT, '.setup', each)))) {
    cpSync(join(ROOT, '.setup', name), join(folder, '.setup', name), {
      recursive: true,
      preserveTimestamps: true,
    });
  }
  replace(
    'stacks/app.ts',
    "new LocalStack(app, 'local', {",
    `new LocalStack(app, 'local', { prefix: '${PREFIX}', subnet: '172.30.95.0/24',`,
  );
  replace(
    'stacks/app.ts',
    'amqp: 5680, management: 15_680, statistics: 18_404',
    'amqp: 5695, management: 15_695, statistics: 18_495',
  );
  replace('scripts/demo.mjs', "network: 'brokers'", `network: '${PREFIX}brokers'`);
}

function replace(file: string, from: string, to: string): void {
  const path = join(folder, file);
  const text = readFileSync(path, 'utf8');
  expect(text.split(from)).toHaveLength(2);
  writeFileSync(path, text.replace(from, to));
}

/**
 * An environment without the variables of the test setup. The provider cache is off, because it does not
 * support concurrent use.
 */
const newcomer = {
  ...process.env,
  TF_CLI_CONFIG_FILE: undefined,
  BROKERS_SKIP_PROVIDER_LOCK: undefined,
  CDKTF_DISABLE_PLUGIN_CACHE_ENV: '1',
};

function demo(...args: readonly string[]): Promise<CommandResult> {
  return run('npm', ['run', '--silent', 'demo', '--', ...args], {
    cwd: folder,
    env: newcomer,
  });
}

/** Containers, networks and volumes of the demo. */
async function resources(): Promise<string[]> {
  const filter = ['--filter', `name=${PREFIX}`];
  const lists = await Promise.all([
    must('docker', 'ps', '--all', ...filter, '--format', '{{.Names}}'),
    must('docker', 'network', 'ls', ...filter, '--format', '{{.Name}}'),
    must('docker', 'volume', 'ls', ...filter, '--format', '{{.Name}}'),
  ]);
  return lists.flatMap((list) => list.split('\n').filter((name) => name !== ''));
}

describe('npm run demo', () => {
  let first: CommandResult;
  let containers: string;

  beforeAll(async () => {
    copyCheckout();
    // Removes what a killed earlier run may have left behind.
    await demo('--down');
    first = await demo();
    containers = await must('docker', 'ps', '--quiet', '--no-trunc', '--filter', `name=${PREFIX}`);
  });

  afterAll(async () => {
    if (existsSync(join(folder, 'scripts/demo.mjs'))) await demo('--down');
    rmSync(folder, { recursive: true, force: true });
  });

  it('deploys, sends messages through the virtual IP, and says where everything is', () => {
    expect(first.code, first.output).toBe(0);
    expect(first.output).toMatch(/^consumed: 5000 messages, 0 lost, 0 duplicates, /m);
    expect(first.output).toMatch(
      /^AMQP +127\.0\.0\.1:5695, which leads to the virtual IP 172\.30\.95\.\d+:5672$/m,
    );
    expect(first.output).toMatch(/^management +http:\/\/127\.0\.0\.1:15695$/m);
    expect(first.output).toMatch(/^HAProxy +http:\/\/127\.0\.0\.1:18495/m);
    expect(first.output).toContain('npm run --silent demo -- --passwords');
    // Five hosts, three published ports and their watchdog.
    expect(containers.split('\n')).toHaveLength(9);
  });

  it("shows hosts and steps, and keeps Terraform's resources for the log", () => {
    expect(first.output).toMatch(new RegExp(`^${PREFIX}rabbitmq-1: healthy after `, 'm'));
    expect(first.output).not.toMatch(/terraform_data|local-exec/);
    expect(readFileSync(join(folder, 'cdktf.out/local.apply.log'), 'utf8')).toContain('Apply complete!');
  });

  it('changes nothing the second time, and keeps the passwords for who asks', async () => {
    const { code, output } = await demo();
    expect(code, output).toBe(0);
    expect(output).toContain('No changes');
    expect(await must('docker', 'ps', '--quiet', '--no-trunc', '--filter', `name=${PREFIX}`)).toBe(
      containers,
    );
    const { stdout } = await demo('--passwords');
    const [, password = ''] = /^RabbitMQ +\S+ \/ (\S+)$/m.exec(stdout) ?? [];
    expect(password.length).toBeGreaterThan(15);
    const log = readFileSync(join(folder, 'cdktf.out/local.apply.log'), 'utf8');
    expect(first.output + output + log).not.toContain(password);
  });

  it('leaves nothing after --down, which may be said again', async () => {
    expect(await resources()).not.toEqual([]);
    const { code, output } = await demo('--down');
    expect(code, output).toBe(0);
    expect(await resources()).toEqual([]);
    expect((await demo('--down')).code).toBe(0);
  });
});
