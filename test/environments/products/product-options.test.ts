import { App, Testing } from 'cdktf';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { issueServerCertificate } from '../../../lib/command/certificates/issue';
import { EnvironmentStack, parseSitesSettings } from '../../../lib/environments';
import { NETWORK, oneCluster } from '../../stacks/fewest-settings';
import { openPorts } from '../../stacks/synthesised';
import { build, stackOf } from '../stack/built-environment';

const PAIR = 'haproxy-keepalived';
const folder = mkdtempSync(join(tmpdir(), 'product-options-'));

afterAll(() => {
  rmSync(folder, { recursive: true });
});

function describeCluster(product: string, options: object): object {
  return {
    ...NETWORK,
    ...oneCluster(product, { frontEnd: product === 'zookeeper' ? 'none' : PAIR, ...options }),
  };
}

function issue(name: string, ...hosts: string[]) {
  const { certificate, key, authority } = issueServerCertificate({ folder, name, hosts });
  return { certificate, key, authority: authority.certificate };
}

describe('tls', () => {
  const tls = issue('clients', '10.0.0.11', '10.0.1.12', '10.0.2.13');
  const betweenNodes = issue('nodes', 'prod-rabbitmq-1', 'prod-rabbitmq-2', 'prod-rabbitmq-3');
  const files = [tls.certificate, tls.key, betweenNodes.certificate, betweenNodes.key];
  const listFilesIn = (text: string) =>
    files.filter((file) => text.includes(readFileSync(file, 'utf8').split('\n').at(-4) ?? ''));

  it.each(['rabbitmq', 'kafka', 'zookeeper', 'valkey'])(
    'of %s has both certificates, and no key',
    (product) => {
      const { text } = build(
        describeCluster(product, {
          tls: { ...tls, betweenNodes },
        }),
      );
      expect(listFilesIn(text)).toEqual([tls.certificate, betweenNodes.certificate]);
    },
  );

  it('of rocketmq is only for clients', () => {
    expect(listFilesIn(build(describeCluster('rocketmq', { tls })).text)).toEqual([tls.certificate]);
    expect(() => stackOf(describeCluster('rocketmq', { tls: { ...tls, betweenNodes } }))).toThrow(
      'only over plain TCP',
    );
  });

  it("opens Valkey's plain ports only with plain", () => {
    const [closed, open] = [
      describeCluster('valkey', { tls: { ...tls, betweenNodes, plain: false } }),
      describeCluster('valkey', { tls: { ...tls, plain: true } }),
    ].map((values) => openPorts(build(values).json, 'prod-valkey').includes('6379/6379'));
    expect({ closed, open }).toEqual({ closed: false, open: true });
  });

  it('needs the file of the inter-node key, unless the nodes fetch it', () => {
    const values = describeCluster('valkey', {
      tls: { ...tls, betweenNodes: { ...betweenNodes, key: undefined } },
    });
    expect(() => stackOf(values)).toThrow('clusters.valkey.tls.betweenNodes.key: is missing');
    expect(
      build({ ...values, secrets: 'kms', ramRole: 'mq' }).text.includes('prod-valkey-node-tls-key'),
    ).toBe(true);
  });

  it('names the setting whose file is missing', () => {
    const values = describeCluster('valkey', {
      tls: { ...tls, betweenNodes: { ...betweenNodes, authority: 'none.pem' } },
    });
    expect(() => stackOf(values)).toThrow(
      /^clusters.valkey.tls.betweenNodes.authority: must name a file, got none.pem/,
    );
  });

  it('encrypts the links between sites', () => {
    const sites = { near: { cidr: '10.1.0.0/16' }, far: { clusters: { rabbitmq: { tls } } } };
    const siteLinks = { type: 'shovel', queues: ['orders'] };
    const values = { ...NETWORK, ...oneCluster('rabbitmq', { hosts: 1, siteLinks }), sites };
    const stack = new EnvironmentStack(new App(), 'prod', parseSitesSettings('prod.yaml', values));
    expect(Testing.synth(stack, true).includes('amqps://link')).toBe(true);
  });
});

describe('policies', () => {
  const limit = {
    pattern: '^jobs',
    applyTo: 'queues',
    priority: 3,
    vhost: 'shop',
    definition: { 'max-length': 77 },
  };

  it('reach the definitions', () => {
    const { text } = build(describeCluster('rabbitmq', { applications: ['shop'], policies: { limit } }));
    expect(/\{vhost:shop,name:limit.*?\}.*?\}/.exec(text)?.[0]).toBe(
      '{vhost:shop,name:limit,pattern:^jobs,apply-to:queues,definition:{max-length:77},priority:3}',
    );
  });

  it.each([
    [{ pattern: '.' }, 'policies.limit.definition: is missing'],
    [{ pattern: '.', definition: { 'max-lenght': 1 } }, 'max-lenght'],
    [limit, 'policies.limit.vhost: must be declared, got shop: add it to applications'],
  ])('reject %j', (policy, message) => {
    expect(() => build(describeCluster('rabbitmq', { policies: { limit: policy } }))).toThrow(message);
  });
});

describe('acls', () => {
  const acls = [
    { operations: ['create', 'Write'], topics: ['streams-*'] },
    { operations: ['Read'], groups: ['audit'], deny: true },
  ];

  it('reach the brokers', () => {
    const { text } = build(describeCluster('kafka', { users: { web: { acls } } }));
    const rules = ['allow,topic,streams-*,Create,Write', 'deny,group,audit,Read'];
    expect(rules.filter((rule) => !text.includes(rule))).toEqual([]);
  });
});

describe('maxConnections', () => {
  it.each(['rabbitmq', 'kafka', 'rocketmq', 'valkey'])(
    "replaces the default of each of %s's listeners for clients",
    (product) => {
      const limits = build(describeCluster(product, { maxConnections: 9000 })).text.match(/maxconn\d+/g);
      expect(limits).toContain('maxconn9000');
      expect(limits).not.toContain('maxconn4000');
    },
  );

  it('needs an HAProxy pair', () => {
    expect(() => stackOf(describeCluster('rabbitmq', { frontEnd: 'nlb', maxConnections: 9000 }))).toThrow(
      'maxConnections: needs the frontEnd haproxy-keepalived, got nlb',
    );
  });
});
