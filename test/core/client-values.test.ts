import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { App, TerraformOutput, TerraformStack, TerraformVariable, Testing } from 'cdktf';
import {
  Connections,
  IPlatform,
  KafkaCluster,
  RocketMqCluster,
  Secret,
  ValkeyReplication,
  ZooKeeperEnsemble,
} from '../../lib';
import { TerraformFolder } from './terraform/folder';

const PASSWORD = 'a "b" \\c/d+${e}@';
const QUOTED = 'password="a \\"b\\" \\\\c/d+${e}@";';
const FRONT = { endpoint: (name: string) => `${name}.example.com:1` };
/** Creates no resources, so that Terraform needs no provider. */
const platform: IPlatform = {
  reserveAddresses: ({ count }) => Array.from({ length: count }, (_, index) => `10.0.0.${index + 1}`),
  reserveFloatingAddress: () => ({ address: '10.0.0.9', prefixLength: 24 }),
  place: () => ({ ready: { fqn: 'nothing' }, connections: new Connections([]) }),
};

/** Evaluates an output with Terraform. */
function evaluated(valueOf: (stack: TerraformStack, password: Secret) => unknown, sensitive = true): unknown {
  const stack = new TerraformStack(new App(), 'stack');
  const given = new TerraformVariable(stack, 'given', { type: 'string', default: PASSWORD });
  new TerraformOutput(stack, 'texts', { value: valueOf(stack, Secret.of(given.stringValue)), sensitive });
  const { variable, output } = JSON.parse(Testing.synth(stack, true)) as Record<string, object>;
  const folder = new TerraformFolder();
  try {
    folder.write({ variable, output });
    folder.apply();
    return folder.output('texts');
  } finally {
    folder.remove();
  }
}

/** Reads the properties that the manual shows in a block of `language`. */
function manual(language: string): Record<string, string> {
  const page = readFileSync(join(__dirname, '../../docs/kafka.md'), 'utf8');
  const block = new RegExp(`^\`\`\`${language}\n(.*?)\n\`\`\``, 'ms').exec(page)?.[1] ?? '';
  return Object.fromEntries(block.split('\n').map((line) => line.split(/=(.*)/, 2) as [string, string]));
}

describe('a user', () => {
  it("of Kafka has the manual's properties, and the address of a front end that is added later", () => {
    const values = evaluated((stack, password) => {
      const kafka = new KafkaCluster(stack, 'it', { platform, hosts: 1 });
      const user = kafka.addUser('shop', { password });
      const both = [user.clientProperties(), user.clientProperties({ client: 'librdkafka', direct: true })];
      kafka.sendClientsTo('kafka.example.com');
      return both;
    });
    expect(values).toEqual([
      {
        ...manual('properties'),
        'bootstrap.servers': 'kafka.example.com:19091',
        'sasl.jaas.config': manual('properties')['sasl.jaas.config']?.replace('password="…";', QUOTED),
      },
      { ...manual('ini'), 'bootstrap.servers': '10.0.0.1:9092', 'sasl.password': PASSWORD },
    ]);
  });

  it('of Valkey has a URI for the sentinels, and one for a front end', () => {
    const values = evaluated((stack, password) => {
      const user = new ValkeyReplication(stack, 'it', { platform }).addUser('a@b', { password });
      return [
        user.connectionUri(),
        user.connectionUri(FRONT),
        user.connectionUri({ ...FRONT, usesTls: () => true }),
      ];
    });
    const [sentinels = '', front = '', ended] = values as string[];
    const url = new URL(front);
    expect([url.protocol, url.host]).toEqual(['redis:', 'primary.example.com:1']);
    expect([url.username, url.password].map(decodeURIComponent)).toEqual(['a@b', PASSWORD]);
    expect(ended).toBe(front.replace('redis:', 'rediss:'));
    expect(sentinels).toMatch(/^redis-sentinel:\/\/a%40b:[^@]+@10\.0\.0\.1:26379,.*10\.0\.0\.3:26379#it$/);
  });

  it('of RocketMQ and of ZooKeeper has its servers and credentials', () => {
    const values = evaluated((stack, password) => [
      new RocketMqCluster(stack, 'mq', { platform }).addUser('shop', { password }).clientProperties(FRONT),
      new ZooKeeperEnsemble(stack, 'zk', { platform }).addUser('shop', { password }).clientProperties(),
    ]);
    expect(values).toEqual([
      { endpoints: 'grpc.example.com:1', accessKey: 'shop', accessSecret: PASSWORD },
      {
        connectString: '10.0.0.1:2181,10.0.0.2:2181,10.0.0.3:2181',
        username: 'shop',
        password: PASSWORD,
        jaasConfig: `Client { org.apache.zookeeper.server.auth.DigestLoginModule required username="shop" ${QUOTED} };`,
      },
    ]);
  });

  it('has values that Terraform treats as sensitive', () => {
    const properties = (stack: TerraformStack, password: Secret): unknown =>
      new KafkaCluster(stack, 'it', { platform }).addUser('shop', { password }).clientProperties();
    expect(() => evaluated(properties, false)).toThrow('sensitive');
  });
});
