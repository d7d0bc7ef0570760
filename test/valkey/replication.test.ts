import { Testing } from 'cdktf';
import { AlibabaCloudProvider, Network } from '../../lib/alicloud';
import { Images } from '../../lib/core/images';
import { Secret } from '../../lib/core/secret';
import { HaproxyPair } from '../../lib/proxy';
import { ValkeyReplication, ValkeyTls, ValkeyVersion } from '../../lib/valkey';
import { platformIn } from '../alicloud/ecs-fixture';
import { stack } from '../docker/fixture';
import { made, Made } from './replication-fixture';

const TLS: ValkeyTls = { certificate: Secret.fromKms('certificate'), key: Secret.fromKms('key') };

describe('a ValkeyReplication', () => {
  it.each([
    ['server', 'valkey.conf'],
    ['server', 'users.acl'],
    ['sentinel', 'sentinel.conf'],
    ['sentinel', 'users.acl'],
  ])('renders for a %s its %s', async (service, name) => {
    const { valkey, file } = made();
    valkey.addUser('shop');
    valkey.addUser('reports', { keys: ['orders:*'], channels: ['*:events'], commands: ['+@read', '-keys'] });
    await expect(file(service, name)).toMatchFileSnapshot(`../golden/valkey/${service}-${name}`);
  });

  it('lets settings and extra lines replace its defaults', () => {
    const { file } = made({
      settings: { appendfsync: 'everysec', activedefrag: true, 'notify-keyspace-events': '', hz: undefined },
      extraLines: ['# snapshots', '', 'save 900 1', 'SAVE\t60 1000'],
    });
    const lines = file('server', 'valkey.conf').split('\n');
    expect(lines.filter((line) => /^(?:save|appendfsync|activedefrag|notify|hz)/.test(line))).toEqual([
      'save 900 1',
      'save 60 1000',
      'appendfsync everysec',
      'activedefrag yes',
      'notify-keyspace-events ""',
    ]);
  });

  it('restarts no server for a fourth host or a user', () => {
    const restarting = ({ hosts }: Made) =>
      hosts()
        .slice(0, 3)
        .flatMap(({ services }) => services.filter(({ name }) => name === 'server'))
        .map(({ files, environment }) => [
          environment,
          files.filter(({ onChange }) => onChange === 'restart'),
        ]);
    const grown = made({ hosts: 4 });
    grown.valkey.addUser('shop');
    expect(restarting(grown)).toEqual(restarting(made()));
  });

  it('warns of a series that it does not know', () => {
    const { valkey } = made({ version: ValkeyVersion.of('9.2.1') });
    expect(valkey.node.metadata.map(({ data }): unknown => data)).toEqual([
      expect.stringContaining('version 9.2.1 is newer'),
    ]);
  });

  it.each([ValkeyVersion.V8_1, ValkeyVersion.of('9.0.3'), ValkeyVersion.V9_1])(
    'takes %s without a warning',
    (version) => {
      expect(made({ version }).valkey.node.metadata).toEqual([]);
    },
  );

  it('gives a pair a listener that keeps the VIP during a failover', () => {
    expect(made().valkey.primaryListener({ port: 7000 }).config()).toMatchObject({
      name: 'primary',
      port: 7000,
      essential: false,
      servers: [{ port: 6379 }, { port: 6379 }, { port: 6379 }],
      check: { probe: { kind: 'steps', login: { user: 'probe' } } },
    });
  });

  it('fits the machines of Alibaba Cloud with TLS, fetched secrets and a pair', () => {
    const scope = stack();
    new AlibabaCloudProvider(scope, 'alicloud', { region: 'cn-hangzhou' });
    const network = new Network(scope, 'network', {
      cidr: '10.0.0.0/16',
      zones: ['h', 'i', 'j'].map((zone) => `cn-hangzhou-${zone}`),
    });
    const platform = platformIn(scope, {
      network,
      ramRole: 'brokers',
      images: Images.fromRegistry({
        valkey: 'registry.example.com/valkey:8.1',
        proxy: 'example.com/proxy:3.2',
      }),
      machines: {
        valkey: { instanceType: 'ecs.g8i.large', dataDisk: { sizeGiB: 40 } },
        proxy: { instanceType: 'ecs.g8i.large', zoneSpread: 1 },
      },
    });
    const valkey = new ValkeyReplication(scope, 'valkey', { platform, hosts: 9, tls: TLS });
    const listener = valkey.primaryListener();
    new HaproxyPair(scope, 'proxy', { platform, listeners: [listener] });
    expect(listener.config()).toMatchObject({ port: 6380, serverTls: {} });
    expect(valkey.sentinels[0]).toMatch(/:26380$/);
    expect(Testing.synth(scope, true)).toContain('"port_range": "26379/26379"');
  });
});
