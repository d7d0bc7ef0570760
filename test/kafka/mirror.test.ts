import { TerraformStack, Testing } from 'cdktf';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { DockerPlatform, KafkaCluster, KafkaClusterProps, Monitoring } from '../../lib';
import { ServerProperties } from '../../lib/core/config/given-properties';
import { GroupSpec } from '../../lib/core/model/hosts/host';
import { renderMirrorProperties } from '../../lib/kafka/mirror/properties';
import { agentService, agentServices } from '../docker/agent-view';
import { resourcesOf, stack } from '../docker/fixture';
import { certificateFor } from '../rabbitmq/certificates';

const FROM = { servers: ['192.168.0.11:9092'] };

function cluster(props: Partial<KafkaClusterProps> = {}): KafkaCluster {
  const scope = stack();
  const platform = new DockerPlatform(scope, 'docker', { subnet: '172.29.0.0/24' });
  return new KafkaCluster(scope, 'kafka', { platform, ...props });
}

/** Synthesises the stack, and returns a file of the mirror `old`. */
function readFile(kafka: KafkaCluster, name: string): string | undefined {
  const { delivered } = agentService(resourcesOf(TerraformStack.of(kafka)), 'kafka-mirror-old-1', 'mirror');
  return delivered[`/etc/brokers/delivered/etc/mirror/${name}`];
}

describe('a mirror', () => {
  it.each<[object, string]>([
    [{ topics: [] }, 'topics must not be empty'],
    [{ topics: ['a,b'] }, 'topics must look like'],
    [{ groups: ['a\nclusters=b'] }, 'groups must look like'],
    [{ tasks: 0 }, 'tasks must be'],
    [{ from: { servers: [] } }, 'from.servers must look like'],
    [{ from: { servers: ['192.168.0.11'] } }, 'from.servers must look like'],
    [{ from: { ...FROM, login: { name: 'me', password: 'plain' } } }, 'from.login.password'],
  ])('rejects %j', (options, words) => {
    expect(() => cluster().addMirror('old', { from: FROM, topics: ['orders'], ...options })).toThrow(words);
  });

  it.each<[ServerProperties, ServerProperties, ServerProperties, string?]>([
    [{ 'log.retention.hours': 720 }, {}, {}, "add 'retention.ms': '2592000000' to"],
    [{ 'log.retention.hours': -1 }, {}, {}, "add 'retention.ms': '-1' to"],
    [{ 'log.retention.hours': 1, 'log.retention.minutes': 20_000 }, {}, {}, "'1200000000'"],
    [{}, { 'retention.ms': 604_800_001 }, { 'segment.ms': 5 }, "'604800001'"],
    [{}, { 'cleanup.policy': 'compact' }, {}, "add 'cleanup.policy': 'compact' to"],
    [{}, {}, {}],
    [{ 'log.retention.hours': 72, 'log.retention.bytes': 1000 }, {}, {}],
    [{ 'log.retention.hours': 720 }, {}, { 'retention.ms': 1000 }],
    [{}, { 'cleanup.policy': 'compact', 'retention.ms': -1 }, { 'cleanup.policy': 'compact' }],
  ])('compares the retention of a source with %j and %j with %j', (settings, original, copy, problem) => {
    const scope = stack();
    const platform = new DockerPlatform(scope, 'docker', { subnet: '172.29.0.0/24' });
    const from = new KafkaCluster(scope, 'near', { platform, hosts: 1, settings });
    const target = new KafkaCluster(scope, 'far', { platform, hosts: 1 });
    const mirror = target.addMirror('near', { from, topics: ['ord*'] });
    for (const name of ['orders', 'unmirrored']) {
      from.addTopic(name, { config: original });
      target.addTopic(name, { config: copy });
    }
    expect(mirror.node.validate()).toEqual(problem === undefined ? [] : [expect.stringContaining(problem)]);
  });

  it('rejects its own cluster, and the name of its target', () => {
    const kafka = cluster();
    expect(() => kafka.addMirror('self', { from: kafka, topics: ['*'] })).toThrow(
      'from must be another cluster',
    );
    expect(() => kafka.addMirror('target', { from: FROM, topics: ['*'] })).toThrow('the name of a mirror');
  });

  it('treats a dot literally, and verifies a source by its CA', () => {
    const source = { ...FROM, tls: { authority: 'PEM' } };
    const flow = {
      name: 'old',
      topics: ['a.b', 'c-*'],
      groups: ['*'],
      tasks: 1,
      replicas: 3,
      source,
      target: FROM,
    };
    expect(renderMirrorProperties(flow).split('\n')).toEqual(
      expect.arrayContaining([
        'old->target.topics=a[.]b,c-.*',
        'old.security.protocol=SSL',
        'old.ssl.truststore.type=PEM',
      ]),
    );
  });
});

describe('the files of a mirror', () => {
  it.each([
    [1, 1],
    [5, 3],
  ])('give a target of %i hosts the replication factor %i', (hosts, factor) => {
    const kafka = cluster({ hosts });
    kafka.addTopic('orders', { partitions: 12 });
    kafka.addMirror('old', { from: FROM, topics: ['orders'] });
    const factors = readFile(kafka, 'mirror.properties')?.match(/(?<=replication\.factor=).*/g);
    expect(new Set(factors)).toEqual(new Set([String(factor)]));
  });

  it('name the mirrored topics whose partitions the code sets, also later', () => {
    const kafka = cluster();
    kafka.addMirror('old', { from: FROM, topics: ['orders', 'keyed', 'events-*'] });
    for (const name of ['orders', 'events-paid', 'other']) kafka.addTopic(name, { partitions: 2 });
    kafka.addTopic('keyed');
    expect(readFile(kafka, 'topics-with-partitions')).toBe('orders\nevents-paid\n');
  });

  const [NAME, ADDRESS] = ['kafka.example.com', '172.29.0.101'];
  it.each([
    ['only the forwarded name, by its CA', [NAME], true, 'authority', false],
    ['only that name and no CA, by itself', [NAME], false, 'certificate', false],
    ['the address too, by its CA and that address', [NAME, ADDRESS], true, 'authority', true],
  ] as const)('verify a certificate with %s', (_, names, hasAuthority, trusted, checksNames) => {
    const issued = certificateFor(...names);
    const { authority, ...pair } = issued;
    const kafka = cluster({
      hosts: 1,
      addresses: [ADDRESS],
      tls: { ...pair, ...(hasAuthority && { authority }) },
    });
    kafka.addMirror('old', { from: FROM, topics: ['orders'] });
    kafka.sendClientsTo(NAME);
    expect(readFile(kafka, 'target.pem')?.trim()).toBe(issued[trusted].trim());
    const properties = readFile(kafka, 'mirror.properties');
    expect(properties?.includes('target.ssl.endpoint.identification.algorithm=\n')).toBe(!checksNames);
  });
});

describe('the monitoring of a cluster', () => {
  it.each([
    { isWatchedFirst: false, namesMirror: false, alerts: 1 },
    { isWatchedFirst: false, namesMirror: true, alerts: 1 },
    { isWatchedFirst: true, namesMirror: true, alerts: 1 },
    { isWatchedFirst: true, namesMirror: false, alerts: 0 },
  ])('includes its mirror once, or warns: %j', ({ isWatchedFirst, namesMirror, alerts }) => {
    const scope = stack();
    const platform = new DockerPlatform(scope, 'docker', { subnet: '172.29.0.0/24' });
    const kafka = new KafkaCluster(scope, 'kafka', { platform });
    const monitoring = new Monitoring(scope, 'monitoring', { platform });
    if (isWatchedFirst) monitoring.watch(kafka);
    const mirror = kafka.addMirror('old', { from: FROM, topics: ['orders'] });
    monitoring.watch(kafka, ...(namesMirror ? [mirror] : []));
    Testing.synth(scope, true);
    const files = agentServices(resourcesOf(scope)).flatMap(({ delivered }) => Object.values(delivered));
    expect(files.join().match(/"alert": "MirrorFailing",\s+"expr"/g) ?? []).toHaveLength(alerts);
    expect(JSON.stringify(mirror.node.metadata).includes('not monitored')).toBe(alerts === 0);
  });
});

// The script of release 0.6 starts MirrorMaker for any argument but `ready`.
it('status says of a new mirror that it is not checked', () => {
  const scope = stack();
  const platform = new DockerPlatform(scope, 'docker', { subnet: '172.29.0.0/24' });
  const place = vi.spyOn(platform, 'place');
  new KafkaCluster(scope, 'kafka', { platform }).addMirror('old', { from: FROM, topics: ['orders'] });
  const { hosts, operator } = place.mock.lastCall?.[0]() as GroupSpec;
  const folder = mkdtempSync(join(tmpdir(), 'mirror-'));
  onTestFinished(() => {
    rmSync(folder, { recursive: true });
  });
  const ask = ([program = '', ...args]: readonly string[] = []): string =>
    execFileSync('bash', [join(__dirname, `../../lib/kafka/mirror/node/${basename(program)}.sh`), ...args], {
      encoding: 'utf8',
      env: { ...process.env, OWN_FOLDER: folder },
    });
  expect(ask(hosts[0]?.services[0]?.operations.describe)).toBe('MirrorMaker, not checked\n');
  expect(ask(operator?.().warnings)).toBe('');
});
