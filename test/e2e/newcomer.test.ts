import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CommandResult, must, run } from '../../scripts/command';
import { EmptyProject } from '../package/empty-project';
import { Login } from './contract/row';
import { Product, ROWS } from './contract/rows';
import { Deployment } from './support/deployment';
import { Traffic } from './traffic/traffic';

const project = new EmptyProject([]);
const PROGRAM = join(project.installed('cdktf-brokers'), 'dist/lib/command/main.js');
/** A tool of each product, with what it prints. The first word has all that a shell would read. */
const TOOLS: readonly (readonly [Product, readonly string[], string])[] = [
  ['valkey', ['valkey-cli', 'echo', `$(id) "a" 'b'; c`], `$(id) "a" 'b'; c`],
  ['rabbitmq', ['rabbitmqctl', 'list_queues', 'name'], 'orders'],
  ['zookeeper', ['zkCli', 'ls', '/'], 'zookeeper]'],
  ['kafka', ['kafka-topics', '--list'], 'orders'],
  ['rocketmq', ['mqadmin', 'listUser', '-c', 'e2e-new-rocketmq'], 'administrator'],
];

/** Reads the variables that `connect` prints. */
function loginIn(text: string): Login {
  const values = (text.match(/(?<==).*/g) ?? []).map((value) => value.replace(/^'|'$/g, ''));
  const [first = ''] = values;
  if (!first.includes('://'))
    return { endpoint: first, user: values.at(-2) ?? '', password: values.at(-1) ?? '' };
  const { host, username, password } = new URL(first);
  return { endpoint: host, user: username, password };
}

beforeAll(() => project.install('.'));

afterAll(() => {
  project.remove();
});

describe.each(TOOLS)('%s in an empty folder, from a tarball', (kind, tool, told) => {
  const cwd = join(project.directory, kind);
  const group = `e2e-new-${kind}`;
  const leftovers = new Deployment({ prefix: 'e2e-new' } as never);
  const env = { ...process.env, CI: '1', CHECKPOINT_DISABLE: '1' };
  const brokers = (...words: string[]): Promise<CommandResult> =>
    run(process.execPath, [PROGRAM, ...words], { cwd, env });
  const cdktf = (...words: string[]): Promise<CommandResult> =>
    run('npx', ['cdktf', ...words, '--skip-provider-lock'], { cwd, env });
  let login: Login;

  async function succeeding(ending: Promise<CommandResult>): Promise<string> {
    const { code, output } = await ending;
    expect(code, output).toBe(0);
    return output;
  }

  afterAll(() => leftovers.remove());

  it('is deployed as init writes it, and has an empty second diff', async () => {
    mkdirSync(cwd);
    expect(await succeeding(brokers('init', kind))).toContain(`connect ${kind} --user app`);
    // Only the names change, so that the demo may run beside this.
    const text = readFileSync(join(cwd, 'main.ts'), 'utf8').replace(
      /'(messaging|front|\w+(?=', \{ platform))'/g,
      "'e2e-new-$1'",
    );
    writeFileSync(join(cwd, 'main.ts'), text);
    await succeeding(cdktf('deploy', '--auto-approve'));
    expect(await succeeding(cdktf('diff'))).toContain('No changes.');
  });

  it('tells a client all that it needs, and loses nothing in a switch-over and a restart', async () => {
    login = loginIn(await succeeding(brokers('connect', group, '--user', 'app', '--as', 'env')));
    expect(login.endpoint).toMatch(/^127\.0\.0\.1:/);
    const traffic = await Traffic.start((await ROWS[kind]()).ROW.client(login));
    expect(await succeeding(brokers('switch-over', group))).toContain('is now led by');
    expect(await succeeding(brokers('restart', `${group}-2`))).toContain('is restarted, and serves');
    expect(await traffic.stop()).toMatchObject({ lost: [] });
  });

  it("runs the product's own tool", async () => {
    expect(await succeeding(brokers('cli', group, '--', ...tool))).toContain(told);
  });

  it('loses nothing in a drill, and is as declared afterwards', async () => {
    expect(await succeeding(brokers('drill', group, '--yes'))).toMatch(/ [1-9]\d+ confirmed, 0 lost/);
    expect(await succeeding(brokers('status'))).toMatch(/3 of 3 serve\n.*memory \d+.*, disk \d+.*, may stop/);
  });

  it('refuses a drill while a host is down, and has its logs but no password for support', async () => {
    const containers = await must('docker', 'ps', '--quiet', `--filter=name=^${group}-3`);
    await must('docker', 'kill', ...containers.split('\n'));
    expect(await brokers('drill', group, '--yes')).toMatchObject({
      code: 1,
      output: expect.stringContaining('no copy to spare') as string,
    });
    expect(await succeeding(brokers('logs', `${group}-3`, '--since', '1h'))).toMatch(/^\d{4}-.*Z /);
    await succeeding(brokers('support', '--output', 'support.tgz'));
    const packed = await must('tar', '-xzOf', join(cwd, 'support.tgz'));
    expect([packed.includes('@@secret'), packed.includes(login.password)]).toEqual([true, false]);
  });

  it('starts that host again with restart', async () => {
    expect(await succeeding(brokers('restart', `${group}-3`))).toContain('is restarted, and serves');
  });
});
