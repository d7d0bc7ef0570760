import { App } from 'cdktf';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse } from 'yaml';
import { EnvironmentStack, parseSitesSettings } from '../../../lib/environments';
import { codeOf, sectionsOf } from '../../docs/repository';
import { certificateFor } from '../../rabbitmq/certificates';
import { NETWORK, oneCluster } from '../../stacks/fewest-settings';
import { all, identitiesOf, Synthesised, synthesised } from '../../stacks/synthesised';
import { readRollOut, stackOf } from './built-environment';

const SMALL = { ...NETWORK, ...oneCluster('rabbitmq', { hosts: 1 }) };
const RULE = 'alicloud_cloud_monitor_service_metric_alarm_rule';

type Built = Synthesised & { readonly variable?: Readonly<Record<string, unknown>> };

function built(values: unknown): Built {
  return synthesised(stackOf(values));
}

function admitted({ resource }: Synthesised, ports: string): string[] {
  return Object.entries(resource['alicloud_security_group_rule'] ?? {})
    .filter(([, rule]) => rule['port_range'] === ports)
    .map(([id, rule]) => `${/ecs_([a-z-]+)_/.exec(id)?.[1]} from ${String(rule['cidr_ip'])}`);
}

describe("the monitoring of the manual's example", () => {
  const example = codeOf(sectionsOf('docs/environments.md').get('Monitoring') ?? '').find(
    ({ language }) => language === 'yaml',
  );
  const { monitoring, ...others } = { ...NETWORK, ...(parse(example?.text ?? '') as { monitoring: object }) };
  const json = built({ ...others, monitoring });

  it('watches all clusters and pairs, and shows its pages to the operators', () => {
    expect(admitted(json, '9100/9100').sort()).toEqual(
      ['carts-proxy', 'carts', 'monitoring', 'rabbitmq']
        .map((group) => `prod-${group} from 10.0.0.9/32`)
        .sort(),
    );
    expect(admitted(json, '8428/8428').filter((rule) => !rule.endsWith('.9/32'))).toEqual([
      'prod-monitoring from 10.9.0.0/24',
    ]);
    expect(json.output['monitoring_url']?.value).toContain('http://10.0.0.9:8428/');
    expect(json.output['monitoring_administrator_password']?.sensitive).toBe(true);
  });

  it('has the threshold and the mention', () => {
    expect(readRollOut(json, 'prod-monitoring')).toContain('>=500');
    expect(readRollOut(json, 'prod-monitoring')).toContain('mention:[all]');
  });

  it('needs the cluster of a threshold', () => {
    const thresholds = [{ match: '*', backlog: 1 }];
    expect(() => built({ ...others, monitoring: { thresholds } })).toThrow(
      /cluster must be one of .*rabbitmq.*, got none/,
    );
  });

  it('takes its secrets from variables', () => {
    const names = ['heartbeat_url', 'notify_mail_password', 'notify_ops_secret', 'notify_ops_url'];
    expect(Object.keys(json.variable ?? {})).toEqual(names.map((name) => `monitoring_${name}`));
  });

  it.each([
    '-retentionPeriod=60d',
    '没有响应',
    'smtp.example.com',
    'QueueBacklog',
    '>=10000',
    'brokers/monitoring:1.',
    'brokers/exporter:1.',
  ])('has %s', (text) => {
    expect(readRollOut(json, 'prod-monitoring')).toContain(text);
  });

  it('has an alarm of CloudMonitor for each machine and load balancer', () => {
    expect(all(json, RULE)).toHaveLength(all(json, 'alicloud_instance').length + 1);
  });

  it('keeps the resources and addresses of all else', () => {
    expect(identitiesOf(json)).toEqual(expect.arrayContaining(identitiesOf(built(others))));
  });
});

describe('monitoring', () => {
  it('keeps its address beside any front end', () => {
    for (const frontEnd of ['slb', 'haproxy-keepalived'])
      expect(
        admitted(
          built({ ...NETWORK, ...oneCluster('rabbitmq', { hosts: 1, frontEnd }), monitoring: {} }),
          '9100/9100',
        ),
      ).toContain('prod-rabbitmq from 10.0.0.9/32');
  });

  it('has its machines fetch the secrets where the others do', () => {
    const json = built({
      ...SMALL,
      secrets: 'kms',
      ramRole: 'brokers',
      monitoring: { notify: { ops: { kind: 'slack' } } },
    });
    expect(json.variable).toBeUndefined();
    expect(readRollOut(json, 'prod-monitoring')).toContain('prod-monitoring-notify-ops-url');
  });

  it('has a host at each site', () => {
    const sites = { near: { cidr: '10.1.0.0/16' }, far: { cidr: '10.2.0.0/16' } };
    const monitoring = { heartbeat: true, cloudMonitor: { contactGroups: ['ops'] } };
    const siteLinks = { type: 'shovel', queues: ['orders'] };
    const values = { ...NETWORK, ...oneCluster('rabbitmq', { hosts: 1, siteLinks }), sites, monitoring };
    const json: Built = synthesised(
      new EnvironmentStack(new App(), 'prod', parseSitesSettings('prod.yaml', values)),
    );
    expect(admitted(json, '9100/9100')).toEqual(
      expect.arrayContaining(['prod-near-rabbitmq from 10.1.0.9/32', 'prod-far-rabbitmq from 10.2.0.9/32']),
    );
    expect(Object.keys(json.variable ?? {})).toEqual([
      'far_monitoring_heartbeat_url',
      'near_monitoring_heartbeat_url',
    ]);
    expect(new Set(all(json, RULE).map(({ provider }) => provider))).toEqual(
      new Set(['alicloud.near', 'alicloud.far']),
    );
  });

  it.each([
    [false, 1],
    [true, 0],
  ])('with natGateway %s warns %d times that a chat bot is unreachable', (natGateway, count) => {
    const stack = stackOf({ ...SMALL, natGateway, monitoring: { notify: { ops: { kind: 'feishu' } } } });
    const said = stack.node.findAll().flatMap(({ node }) => node.metadata.map(({ data }) => String(data)));
    expect(said.filter((text) => text.endsWith('set natGateway to true'))).toHaveLength(count);
  });

  it.each([
    [[], 1],
    [['10.9.0.0/24'], 0],
  ])("with the operators %j warns %d times that the alerts' link is blocked", (operators, count) => {
    const stack = stackOf({ ...SMALL, operators, monitoring: { notify: { ops: { kind: 'webhook' } } } });
    const said = stack.node.findAll().flatMap(({ node }) => node.metadata.map(({ data }) => String(data)));
    expect(said.filter((text) => text.startsWith('no rule opens port 8428'))).toHaveLength(count);
  });

  it.each([
    ['heartbeat', (authority: string) => ({ heartbeat: { authority } })],
    ['wecom', (authority: string) => ({ notify: { ops: { kind: 'weCom', authority } } })],
  ])('reads the CA of the %s from a file', (kind, settings) => {
    const folder = mkdtempSync(join(tmpdir(), 'brokers-authority-'));
    onTestFinished(() => {
      rmSync(folder, { recursive: true });
    });
    writeFileSync(join(folder, 'ca.pem'), certificateFor('ops.example.com').authority);
    const json = built({ ...SMALL, monitoring: settings(join(folder, 'ca.pem')) });
    expect(readRollOut(json, 'prod-monitoring')).toContain(`kind:${kind},authority:-----BEGINCERTIFICATE`);
  });
});

describe('bad settings of monitoring', () => {
  const URL = 'https://robot.example.com/send?access_token=hidden';
  const errorOf = (values: object): string => {
    try {
      return `none for ${stackOf({ ...SMALL, ...values }).node.id}`;
    } catch (error) {
      return String(error);
    }
  };
  const queues = { billing: { alarm: { backlog: 0 } } };

  it.each<[object, string]>([
    [
      { monitoring: { notify: { ops: { kind: 'telegram' } } } },
      'monitoring.notify.ops.kind: must name the kind dingTalk, feishu, weCom, slack, webhook or email, got telegram',
    ],
    [
      { monitoring: { notify: { ops: { kind: 'slack', url: URL } } } },
      'monitoring.notify.ops.url: is a secret',
    ],
    [{ monitoring: { notify: { ops: URL } } }, 'monitoring.notify.ops: must name the kind'],
    [{ monitoring: { notify: URL } }, 'monitoring.notify: must be a map of receivers by name'],
    [{ monitoring: { notify: [URL] } }, 'monitoring.notify'],
    [{ monitoring: { heartbeat: URL } }, 'monitoring.heartbeat: must be true or false'],
    [{ monitoring: { heartbeat: { url: URL } } }, 'monitoring.heartbeat'],
    [{ monitoring: { heartbeat: { authority: 'absent.pem' } } }, 'monitoring.heartbeat.authority'],
    [
      { monitoring: { notify: { ops: { kind: 'weCom', signed: true } } } },
      'ops.signed: is not a known setting',
    ],
    [{ monitoring: { notify: { ops: { kind: 'email' } } } }, 'ops.host: is missing: name the SMTP server'],
    [{ monitoring: { cloudMonitor: {} } }, 'monitoring.cloudMonitor: must have at least one recipient'],
    [
      { monitoring: { cloudMonitor: { emails: ['ops'] } } },
      'monitoring.cloudMonitor.emails.0: must look like ops@example.com',
    ],
    [{ monitoring: { retentionDays: 365 } }, 'retentionDays must fit the data disk, got 365 for 40 GiB'],
    [{ monitoring: {}, rollOut: false }, 'monitoring: needs the roll-out'],
    [
      { monitoring: {}, clusters: { monitoring: { product: 'valkey', slot: 1 } } },
      'clusters.monitoring: is the name of the monitoring host',
    ],
    [
      { clusters: { orders: { product: 'rabbitmq', slot: 1, frontEnd: 'slb', queues } } },
      'clusters.orders.queues.billing.alarm.backlog: must be a whole number from 1, got 0',
    ],
    [{ logFormat: 'xml' }, 'logFormat: must be text or json, got "xml"'],
  ])('are rejected without their secrets: %j', (values, rejection) => {
    expect(errorOf(values)).toContain(rejection);
    expect(errorOf(values)).not.toContain('hidden');
  });
});

describe('clusters of the other products', () => {
  const clusters = {
    events: { product: 'kafka', slot: 1, hosts: 1, topics: { clicks: { alarm: { consumerLag: 1111 } } } },
    jobs: {
      product: 'rocketmq',
      slot: 2,
      frontEnd: 'nlb',
      consumerGroups: { work: { alarm: { consumerLag: 2222, deadLetters: 3333 } } },
    },
    locks: { product: 'zookeeper', slot: 3 },
    carts: { product: 'valkey', slot: 4, frontEnd: 'haproxy-keepalived', version: '9.1' },
  };
  const values = {
    ...NETWORK,
    registry: undefined,
    instanceType: 'ecs.g8i.xlarge',
    clusters,
    monitoring: {},
  };
  const json = built({ ...values, logFormat: 'json' });

  it.each([1111, 2222, 3333])('have the threshold %d of an alarm', (threshold) => {
    expect(readRollOut(json, 'prod-monitoring')).toContain(`>=${threshold}`);
  });

  it("all take the environment's logFormat, and so does a pair", () => {
    const text = built(values);
    const groups = [...Object.keys(clusters), 'carts-proxy'].map((name) => `prod-${name}`);
    expect(groups.filter((group) => readRollOut(json, group) === readRollOut(text, group))).toEqual([]);
  });
});

describe('logFormat', () => {
  const JSON_LOG = 'log.console.formatter:json';

  it('reaches a cluster, and the monitoring host', () => {
    const json = built({ ...SMALL, logFormat: 'json', monitoring: {} });
    expect(readRollOut(json, 'prod-rabbitmq')).toContain(JSON_LOG);
    expect(readRollOut(json, 'prod-monitoring')).toContain('-loggerFormat=json');
  });

  it("of a cluster wins over the environment's", () => {
    const cluster = { product: 'rabbitmq', hosts: 1, frontEnd: 'slb' };
    const clusters = { one: { ...cluster, slot: 1 }, two: { ...cluster, slot: 2, logFormat: 'text' } };
    const json = built({ ...NETWORK, logFormat: 'json', clusters });
    expect(['prod-one', 'prod-two'].map((group) => readRollOut(json, group).includes(JSON_LOG))).toEqual([
      true,
      false,
    ]);
  });
});
