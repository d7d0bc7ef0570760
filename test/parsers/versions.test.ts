import { App, TerraformStack } from 'cdktf';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as brokers from '../../lib';
import { SoftwareComponent } from '../../lib/core/model/hosts/components';
import { BROKER_COMPONENTS } from '../../lib/rabbitmq/service/components';
import { DockerCommand } from '../../lib/rollout/agent/engine/docker-command';
import { listVersions, ServiceVersions } from '../../lib/rollout/operator/versions';
import { groupAgents } from '../../lib/rollout/stack/stack-agents';
import { must, run } from '../../scripts/command';
import { provideBase, provideSeries } from '../e2e/support/test-images';

const CONTAINER = `parsers-versions-${process.pid}`;
const outdir = mkdtempSync(join(tmpdir(), 'versions-'));

beforeAll(() => {
  const app = new App({ outdir });
  const stack = new TerraformStack(app, 'all');
  const platform = new brokers.DockerPlatform(stack, 'docker');
  const valkey = new brokers.ValkeyReplication(stack, 'valkey', { platform });
  new brokers.HaproxyPair(stack, 'front', { platform, listeners: valkey.listeners() });
  new brokers.Backup(stack, 'backup', { of: [valkey], to: brokers.Backup.folder('/srv/backups') });
  new brokers.Monitoring(stack, 'monitoring', { platform }).watch(valkey);
  new brokers.RabbitMqCluster(stack, 'rabbitmq', { platform, version: brokers.RabbitMqVersion.V4_3 });
  new brokers.RocketMqCluster(stack, 'rocketmq', { platform });
  new brokers.ZooKeeperEnsemble(stack, 'zookeeper', { platform });
  const kafka = new brokers.KafkaCluster(stack, 'kafka', { platform });
  kafka.addMirror('old', { from: { servers: ['old.example.com:9092'] }, topics: ['orders'] });
  app.synth();
});
afterEach(() => run('docker', ['rm', '--force', '--volumes', CONTAINER]));
afterAll(() => {
  rmSync(outdir, { recursive: true });
});

async function probe(components: readonly SoftwareComponent[]): Promise<ServiceVersions> {
  const service = {
    host: 'a',
    service: 'b',
    engine: new DockerCommand({}),
    container: CONTAINER,
    components,
  };
  const [versions] = await listVersions([service], { command: 'versions', listsJars: true });
  assert(versions);
  return versions;
}

function start(image: string): Promise<string> {
  const options = ['--detach', '--network=none', '--cap-drop=ALL', `--name=${CONTAINER}`];
  return must('docker', 'run', ...options, '--entrypoint=sleep', image, '600');
}

it.each([
  ['rabbitmq', ['RabbitMQ', 'Erlang', 'OpenSSL']],
  ['valkey', ['Valkey', 'OpenSSL']],
  ['proxy', ['HAProxy', 'Keepalived', 'OpenSSL']],
  ['kafka', ['Kafka', 'Java', 'OpenSSL']],
  ['mirror', ['MirrorMaker', 'Java', 'OpenSSL']],
  ['rocketmq', ['RocketMQ', 'Java', 'OpenSSL']],
  ['zookeeper', ['ZooKeeper', 'Java', 'OpenSSL']],
  ['backup', ['restic']],
  ['exporter', ['Node exporter']],
  ['monitoring', ['VictoriaMetrics', 'vmalert', 'Alertmanager']],
])('finds the releases in the image of %s, running or stopped, and writes nothing', async (kind, names) => {
  const declared = groupAgents(join(outdir, 'stacks/all'))
    .flatMap(({ request }) => request.hosts[0]?.services ?? [])
    .flatMap(({ software }) => (software.kind === kind ? software : []));
  const components = declared.flatMap((each) => each.components ?? []);
  const image = await provideSeries(declared[0]?.version ?? '', kind);
  await start(image);
  const running = await probe(components);
  expect(running.image?.names).toEqual([image]);
  expect(running.image?.source).not.toBe('other');
  expect(running.components?.map(({ name }) => name)).toEqual(expect.arrayContaining(names));
  for (const { name, release } of running.components ?? []) expect(release, name).toMatch(/^\d+\.\d/);
  expect(running.packages).toHaveProperty('libc6');
  expect(running.jars?.some((path) => path.startsWith('/opt/'))).toBe(names.includes('Java'));
  expect(await must('docker', 'diff', CONTAINER)).toBe('');
  await must('docker', 'stop', '--time=0', CONTAINER);
  expect(await probe(components)).toEqual({ ...running, isStopped: true });
});

it("reads another maker's image, with apk's database and RabbitMQ's official layout", async () => {
  await start(await provideBase('trixie'));
  const layout = [
    'rm /usr/bin/dpkg-query && cd /usr/local',
    'mkdir -p /lib/apk/db plugins/rabbit-4.2.9 lib/erlang/bin lib/erlang/releases/27',
    String.raw`printf 'P:musl\nV:1.2.5-r9\n\nP:libssl3\nV:3.3.3-r0\n' >/lib/apk/db/installed`,
    'echo 27.3.4 >lib/erlang/releases/27/OTP_VERSION',
    'echo echo OpenSSL 3.5.4 | tee bin/openssl sbin/rabbitmqctl lib/erlang/bin/erl',
    'ln -s ../lib/erlang/bin/erl bin && chmod +x bin/* sbin/* && touch "/my ü.jar"',
  ];
  await must('docker', 'exec', CONTAINER, 'sh', '-ec', layout.join('\n'));
  const { image, components, packages, jars } = await probe([
    { name: 'Missing', command: 'missing --version' },
    ...BROKER_COMPONENTS,
  ]);
  expect(image?.source).toBe('other');
  expect(components).toEqual([
    { name: 'Missing' },
    { name: 'RabbitMQ', release: '4.2.9' },
    { name: 'Erlang', release: '27.3.4' },
    { name: 'OpenSSL', release: '3.5.4' },
  ]);
  expect(packages).toEqual({ musl: '1.2.5-r9', libssl3: '3.3.3-r0' });
  expect(jars).toEqual(['/my ??.jar']);
});

it('reports a missing container', async () => {
  expect((await probe([])).problem).toBe(`there is no container ${CONTAINER}: deploy`);
});
