/** Runs the commands of a deploy against one broker that has an alarm, is drained, or has an expired certificate. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Command } from '../../lib/core/model/hosts/service';
import { rabbitMqCommands } from '../../lib/rabbitmq/commands';
import { DEFINITIONS_PATH, NodeSettings, renderRabbitMqConf } from '../../lib/rabbitmq/config/rabbitmq-conf';
import { TLS_PATHS } from '../../lib/rabbitmq/config/tls-conf';
import { brokerService } from '../../lib/rabbitmq/service/broker-service';
import { membershipFile } from '../../lib/rabbitmq/service/cluster-files';
import { nodeConfigurationFiles } from '../../lib/rabbitmq/service/node-configuration';
import { nodeCommand } from '../../lib/rabbitmq/service/node-scripts';
import { ENVIRONMENT_CONF_PATH, renderEnvironmentConf } from '../../lib/rabbitmq/config/environment-conf';
import { distributionFile } from '../../lib/rabbitmq/tls/tls-files';
import { RabbitMqVersion } from '../../lib/rabbitmq/versions/version';
import { engineImages } from '../../scripts/engine-images';
import { Authority } from '../command/certificates/authority';
import { OWN_CONF } from '../rabbitmq/placed-cluster';
import { Broker } from './rabbitmq-broker';

type Settings = NodeSettings & { readonly memoryMiB?: number };
type Files = Readonly<Record<string, string>>;

const HOST = 'mq-1';
const version = RabbitMqVersion.of(engineImages().rabbitmqVersion);
const NODE = { version, plugins: [], clusterName: 'mq', nodes: [HOST], memoryMiB: 1024 };
const { operations } = brokerService(HOST, { version, files: [], secrets: [], ports: [] });
const { takesWrites } = rabbitMqCommands();
const STAGED = '/tmp/staged';
const FULL_DISK = { diskFreeLimit: { absoluteMiB: 9_000_000 } };
let broker: Broker;

function render(settings: Settings, root = ''): Files {
  const files = nodeConfigurationFiles('test', { ...NODE, ...settings });
  return Object.fromEntries(files.map(({ path, text }) => [root + path, text]));
}

async function start(files: Files): Promise<void> {
  const common = {
    '/etc/brokers/cluster': membershipFile('khepri', [HOST], []).text,
    [DEFINITIONS_PATH]: '{}',
  };
  broker = await Broker.start(HOST, { ...common, ...files }, [
    '--network=none',
    `--add-host=${HOST}:127.0.0.1`,
    `--env=RABBITMQ_NODENAME=rabbit@${HOST}`,
  ]);
}

async function run(command: Command = [], ...variables: string[]): Promise<string> {
  const { code, stdout, stderr } = await broker.exec('env', ...variables, ...command);
  return `${code} ${stdout}${stderr}`;
}

async function runTool(line: string): Promise<void> {
  expect(await run(['/opt/brokers/bin/rabbitmq-cli', ...line.split(' ')])).toMatch(/^0 /);
}

async function install(settings: Settings): Promise<void> {
  const files = render(settings);
  const changes = Object.keys(files).filter((path) => path.endsWith('.conf'));
  await broker.copy({
    ...files,
    '/run/brokers/unapplied': changes.map((path) => `reload ${path}\n`).join(''),
  });
}

async function listLost(settings: Settings): Promise<string> {
  await broker.copy(render(settings, STAGED));
  return run(operations.lostByRestart, `STAGED_FILES=${STAGED}`);
}

const expectWrites = (answer: RegExp) =>
  expect.poll(() => run(takesWrites), { timeout: 60_000 }).toMatch(answer);

describe('a broker of release 0.5.0 under a disk alarm', () => {
  const conf = renderRabbitMqConf('test', { ...NODE, ...FULL_DISK });
  beforeAll(() =>
    start({
      '/etc/rabbitmq/enabled_plugins': '[].',
      [OWN_CONF]: conf,
    }),
  );
  afterAll(() => broker.remove());

  it('reports the first aid that its upgrade would lose, although it has no file for its limits', async () => {
    expect(await run(operations.remember)).toMatch(/^0 /);
    expect(await listLost(FULL_DISK)).toBe('0 ');
    await runTool('rabbitmqctl set_disk_free_limit 100MiB');
    const lost = await listLost(FULL_DISK);
    expect(lost).toContain('kept\tdiskFreeLimit of mq-1\t100 MiB\t9000000 MiB\t');
    await runTool(lost.split('\t')[5] ?? '');
  });

  it('is ready only for a roll-out', async () => {
    await expectWrites(/cause: disk-alarm/);
    expect(await run(operations.ready)).toMatch(/^1 has an alarm/);
    for (const command of [
      operations.ready,
      operations.mayStop,
      nodeCommand('joined'),
      nodeCommand('settle'),
    ])
      expect(await run(command, 'IGNORE_ALARMS=1')).toMatch(/^0 /);
  });

  it('keeps the first aid through a change of the other limit, and reports it until it is reverted', async () => {
    const [, size] = /disk-alarm mq-1 (\d+)MiB/.exec(await run(takesWrites)) ?? [];
    await runTool(`rabbitmqctl set_disk_free_limit ${size}MiB`);
    const unrelated = { ...FULL_DISK, memoryWatermark: { relative: 0.7 } };
    await broker.copy(render(unrelated, STAGED));
    expect(await run([...(operations.check ?? []), STAGED])).toBe('0 ');
    await install(unrelated);
    expect(await run(operations.reload)).toBe('0 ');
    await expectWrites(/^0 $/);
    const kept = await run(nodeCommand('drift'));
    expect(kept).toContain(
      `kept\tdiskFreeLimit of mq-1\t${size} MiB\t9000000 MiB\tdiskFreeLimit: { absoluteMiB: ${size} }\t`,
    );
    expect([await run(operations.lostByRestart), await listLost(unrelated), await listLost({})]).toEqual([
      kept,
      kept,
      '0 ',
    ]);
    await runTool(kept.split('\t')[5] ?? '');
    expect(await run(nodeCommand('drift'))).toBe('0 ');
  });

  it('applies both limits by a reload', async () => {
    await install({ memoryWatermark: { absoluteMiB: 16 } });
    expect(await run(operations.reload)).toBe('0 ');
    await expectWrites(/writes-rejected\ncause: memory-alarm mq-1 \d+MiB\na memory/);
    await install({});
    expect(await run(operations.reload)).toBe('0 ');
    await expectWrites(/^0 $/);
  });

  it('gives up a raised watermark for more memory', async () => {
    await runTool('rabbitmqctl set_vm_memory_high_watermark absolute 800MiB');
    expect(await listLost({})).toContain('memoryWatermark of mq-1\t800 MiB\t614 MiB');
    expect(await listLost({ memoryMiB: 2048 })).toBe('0 ');
  });

  it.each([
    [FULL_DISK, /^1 a disk alarm would block/],
    [{ memoryWatermark: { absoluteMiB: 16 } }, /^1 a memory alarm would block/],
  ])('rejects %j before the reload', async (settings, answer) => {
    await broker.copy(render(settings, STAGED));
    expect(await run([...(operations.check ?? []), STAGED])).toMatch(answer);
  });

  it.each([
    [0.3, '0 '],
    [0.2, '0 the size of the write-ahead log\n'],
  ])('restarts only for a much smaller write-ahead log: watermark %d', async (relative, answer) => {
    await install({ memoryWatermark: { relative } });
    expect(await run(operations.restartCause)).toBe(answer);
  });

  it('makes a member vote that has restarted from a recovery checkpoint', async () => {
    await broker.evaluate(readFileSync(join(__dirname, 'forgotten_promotion.script'), 'utf8'));
    const read =
      'fun(_) -> atom_to_list(maps:get(membership, element(2, ra:member_overview({second, node()})))) end';
    const [module, voters] = [
      '/opt/brokers/bin/rabbitmq_voters',
      ['/opt/brokers/bin/rabbitmq-node', 'voters'],
    ];
    // As in a release of Ra that keeps its state in another form.
    await run(['sed', '-i', 's/cluster *:=/renamed:=/', module]);
    expect(await run(voters)).toMatch(/^0 Warning: \S+ does not vote in 1 of its quorum queues/);
    await run(['sed', '-i', 's/renamed:=/cluster:=/', module]);
    expect(await run(voters)).toBe('0 ');
    expect(await broker.evaluate(read)).toBe('voter');
  });

  it.each([
    ['rabbitmqctl suspend_listeners', 'listeners-suspended'],
    ['rabbitmq-upgrade drain', 'drained'],
    ['rabbitmqctl stop_app', 'app-stopped'],
  ])('does not wait after %s, and still reloads', async (command, cause) => {
    await runTool(command);
    expect(await run([...operations.ready, '--wait', '600'])).toContain(`77 cause: ${cause}\n`);
    expect(await run(operations.reload)).toBe('0 ');
  });

  it('reloads while its application is stopped', async () => {
    await runTool('rabbitmqctl stop_app');
    await install({});
    expect([await run(operations.reload), await run(operations.lostByRestart)]).toEqual(['0 ', '0 ']);
  });
});

describe('a broker whose certificate has expired', () => {
  const authority = new Authority('nodes');
  const issue = (lastYear: number): string => {
    const { cert, key } = authority.issue(HOST, `DNS:${HOST}`, [2020, lastYear]);
    return cert + key;
  };

  beforeAll(() =>
    start({
      ...render({ extraLines: ['ssl_options.bypass_pem_cache = true'] }),
      [distributionFile().path]: distributionFile().text,
      [ENVIRONMENT_CONF_PATH]: renderEnvironmentConf('test', '', true),
      [TLS_PATHS.nodeAuthority]: authority.certificate,
      [TLS_PATHS.node]: issue(2021),
    }),
  );
  afterAll(async () => {
    authority.remove();
    await broker.remove();
  });

  it('names the inter-node certificate, must not stop, and takes the renewed one by a reload', async () => {
    expect(await run(takesWrites)).toBe('0 cause: certificate-expired\n');
    expect(await run([...operations.ready, '--explain'])).toMatch(/^1 cause: certificate-expired\n/);
    expect(await run(operations.mayStop)).toMatch(/^1 .* could not rejoin/);
    await broker.copy({ [TLS_PATHS.node]: issue(2120) });
    for (const command of [operations.reload, operations.ready, takesWrites])
      expect(await run(command)).toBe('0 ');
  });

  it('names the certificate for clients, which stops all of them without a plain port', async () => {
    await broker.copy({ [TLS_PATHS.server]: issue(2021) });
    expect(await run(takesWrites)).toMatch(/^0 .* cannot open TLS connections/);
    await broker.copy({ [OWN_CONF]: 'listeners.tcp = none\n' });
    expect(await run(takesWrites)).toMatch(/^1 cause: certificate-expired\n/);
  });
});
