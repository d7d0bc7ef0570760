import { DefaultTokenResolver, StringConcat, Testing, Tokenization } from 'cdktf';
import { AlibabaCloudProvider, Network } from '../../lib/alicloud';
import { Images } from '../../lib/core/images';
import { Secret } from '../../lib/core/secret';
import { ZooKeeperEnsemble, ZooKeeperVersion } from '../../lib/zookeeper';
import { platformIn } from '../alicloud/ecs-fixture';
import { stack } from '../docker/fixture';
import { certificateFor } from '../rabbitmq/certificates';
import { made, Made } from './ensemble-fixture';

const ADDRESSES = ['172.29.0.11', '172.29.0.12', '172.29.0.13'];

function tlsFor(...names: readonly string[]) {
  const { certificate, key } = certificateFor(...names);
  return { certificate, key };
}

describe('a ZooKeeperEnsemble', () => {
  it('numbers its members after their hosts, and gives half of the memory to the heap', () => {
    const { ensemble, services } = made({ memoryMiB: 513 });
    expect(ensemble.connectString).toBe('172.29.0.11:2181,172.29.0.12:2181,172.29.0.13:2181');
    expect(services().map(({ environment }) => environment)).toMatchObject(
      ['1', '2', '3'].map((id) => ({ SERVER_ID: id, HEAP_MIB: '256' })),
    );
  });

  it.each(['zoo.cfg', 'jaas.conf', 'ensemble.json'])('renders %s', async (name) => {
    const { ensemble, file } = made();
    for (const user of ['kafka', 'HBase.1']) ensemble.addUser(user);
    await expect(file(name)).toMatchFileSnapshot(`../golden/zookeeper/${name}`);
  });

  it('renders zoo.cfg with TLS, and reloads the certificate', async () => {
    const tls = tlsFor(...ADDRESSES);
    const { file, services, warnings } = made({ tls });
    await expect(file('zoo.cfg')).toMatchFileSnapshot('../golden/zookeeper/tls-zoo.cfg');
    expect(services()[0]?.files.find(({ path }) => path.endsWith('/tls.pem'))).toMatchObject({
      onChange: 'reload',
      mode: '0400',
      text: `${tls.certificate.trim()}\n@@secret-key:tls-key@@\n`,
    });
    expect(warnings()).toEqual([]);
  });

  it('restarts no member for two more, or for another order of the users', () => {
    const restarting = ({ ensemble, services }: Made, users: readonly string[]) => {
      for (const user of users) ensemble.addUser(user);
      return services()
        .slice(0, 3)
        .map(({ files, environment, healthCheck }) => ({
          files: files.filter(({ onChange }) => onChange !== 'none'),
          environment,
          healthCheck,
        }));
    };
    expect(restarting(made({ hosts: 5 }), ['b', 'a'])).toEqual(restarting(made(), ['a', 'b']));
  });

  it('lets properties replace its defaults, and accepts lines that say what the library sets', () => {
    const lines = made({
      settings: { tickTime: 2000, snapCount: 50_000 },
      extraLines: ['# ours', 'clientPort=2181', 'admin.enableServer = FALSE', '4lw.commands.whitelist=*'],
    })
      .file('zoo.cfg')
      .split('\n');
    expect(lines.filter((line) => /^(?:tickTime|snapCount|clientPort|admin|4lw)/.test(line))).toEqual([
      '4lw.commands.whitelist=*',
      'admin.enableServer=false',
      'clientPort=2181',
      'snapCount=50000',
      'tickTime=2000',
    ]);
  });

  it('gives each user a different password, and accepts a given one', () => {
    const { scope, ensemble } = made();
    const resolver = new DefaultTokenResolver(new StringConcat());
    const [one, other] = ['one', 'other'].map((name): unknown =>
      Tokenization.resolve(ensemble.addUser(name).password.value, { scope, resolver }),
    );
    expect(one).not.toEqual(other);
    const own = Secret.fromVariable(scope, 'own');
    expect(ensemble.addUser('given', { password: own }).password).toBe(own);
  });

  it('warns of an unknown series, of anonymous clients, and of addresses that the certificate is missing', () => {
    const { ensemble, warnings } = made({
      version: ZooKeeperVersion.of('3.11.1'),
      anonymousClients: true,
      tls: tlsFor('zookeeper.example.com', '172.29.0.11'),
    });
    ensemble.node.validate();
    expect(warnings()).toEqual([
      expect.stringContaining('version 3.11.1 is newer'),
      expect.stringContaining('anonymousClients is true'),
      expect.stringContaining('tls.certificate must name 172.29.0.12, 172.29.0.13'),
    ]);
  });

  it('opens its ports on ECS to its own members only', () => {
    const scope = stack();
    new AlibabaCloudProvider(scope, 'alicloud', { region: 'cn-hangzhou' });
    const zones = ['h', 'i', 'j'].map((zone) => `cn-hangzhou-${zone}`);
    const platform = platformIn(scope, {
      network: new Network(scope, 'network', { cidr: '10.0.0.0/16', zones }),
      images: Images.fromRegistry({ zookeeper: 'registry.example.com/brokers/zookeeper:3.10' }),
      machines: { zookeeper: { instanceType: 'ecs.g8i.large', dataDisk: { sizeGiB: 40 } } },
    });
    new ZooKeeperEnsemble(scope, 'zookeeper', { platform });
    const { resource } = JSON.parse(Testing.synth(scope, true)) as {
      resource: { alicloud_security_group_rule: Record<string, Record<string, string>> };
    };
    const rules = Object.values(resource.alicloud_security_group_rule).map((rule) => [
      rule['port_range'],
      rule['security_group_id'] === rule['source_security_group_id'],
    ]);
    expect(rules.sort()).toEqual([2181, 2888, 3888, 3889].map((port) => [`${port}/${port}`, true]));
  });
});
