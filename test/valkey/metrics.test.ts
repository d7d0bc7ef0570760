import { Peer, ValkeyReplicationProps, ValkeyVersion } from '../../lib';
import { reasonIn } from '../../lib/rollout/agent/engine/reason';
import { FakePlatform } from '../proxy/fake-platform';
import { certificateFor } from '../rabbitmq/certificates';
import { made } from './replication-fixture';

/** Returns the services of a watched host by name. */
function watchedHost(props: Partial<ValkeyReplicationProps> = {}) {
  const platform = new FakePlatform();
  made({ ...props, platform }).valkey.exposeMetrics(Peer.ipv4('10.0.0.9'));
  return Object.fromEntries(
    platform.group.hosts[0]?.services.map((service) => [service.name, service]) ?? [],
  );
}

describe('a watched replication', () => {
  it('has a user that can only read statistics, and none otherwise', () => {
    const acl = watchedHost()['server']?.files.find(({ path }) => path.endsWith('users.acl'))?.text;
    expect(acl).toMatch(/^user cdktf-brokers-metrics on >@@secret:\S+@@ \+info \+slowlog\|len$/m);
    expect(made().file('server', 'users.acl')).not.toContain('metrics');
    expect(() => made().valkey.addUser('cdktf-brokers-metrics')).toThrow('is reserved for the servers');
  });

  it('gives the exporter its own password alone, in a file', () => {
    const { secrets = [], files = [], command, environment } = watchedHost()['valkey-exporter'] ?? {};
    expect(secrets).toHaveLength(1);
    expect(files).toMatchObject([{ mode: '0600', owner: 'exporter' }]);
    expect(Object.keys(JSON.parse(files[0]?.text ?? '') as object)).toEqual(
      [6379, 26_379].map((port) => `redis://cdktf-brokers-metrics@127.0.0.1:${port}`),
    );
    expect(JSON.stringify([command, environment])).not.toContain('@');
  });

  it('is asked over TLS where the plain ports are closed', () => {
    const pair = certificateFor('10.0.0.21', '10.0.0.22', '10.0.0.23');
    const { command } =
      watchedHost({ tls: { ...pair, betweenNodes: pair, plain: false } })['valkey-exporter'] ?? {};
    expect(command?.slice(-4)).toEqual([
      '9121',
      'rediss://127.0.0.1:6380',
      '9122',
      'rediss://127.0.0.1:26380',
    ]);
  });
});

describe('a JSON log', () => {
  const JSON_LOG = { logFormat: 'json', version: ValkeyVersion.V9_1 } as const;

  it('is configured for servers and sentinels, and still shows why a start has failed', () => {
    const { file, hosts } = made(JSON_LOG);
    expect(file('server', 'valkey.conf')).toContain('\nlog-format json\n');
    expect(file('sentinel', 'sentinel.conf')).toContain('\nlog-format json\n');
    const log =
      '{"pid":10,"level":"warning","message":"Bad file format reading the append only file a.aof"}\n';
    expect(reasonIn(log, hosts()[0]?.services[1]?.operations.failures ?? [])).toBe(
      'Bad file format reading the append only file a.aof',
    );
  });

  it('is rejected for Valkey 8.1, and beside another format', () => {
    expect(() => made({ ...JSON_LOG, version: ValkeyVersion.V8_1 })).toThrow(
      'logFormat json needs Valkey 9.0 or later, got version 8.1',
    );
    expect(() => made({ ...JSON_LOG, settings: { 'log-format': 'logfmt' } })).toThrow(
      'got "logfmt": keep one',
    );
  });
});
