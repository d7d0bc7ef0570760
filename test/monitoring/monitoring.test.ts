import { App, TerraformStack } from 'cdktf';
import {
  DockerPlatform,
  ExternalMonitoring,
  IWatchable,
  Monitoring,
  MonitoringProps,
  Peer,
  RabbitMqCluster,
  ValkeyReplication,
} from '../../lib';
import { AlertRole, ProductMetrics } from '../../lib/extend';
import { RenderedRule, ruleGroup } from '../../lib/monitoring/config/rule-groups';
import { WatchList } from '../../lib/monitoring/watch-list';
import { agentServices } from '../docker/agent-view';
import { addressOf, one, resourcesOf, stack, volumesIn } from '../docker/fixture';

function made(props: Partial<MonitoringProps> = {}, scope: TerraformStack = stack()) {
  const platform = new DockerPlatform(scope, 'docker', { subnet: '172.29.0.0/24' });
  const orders = new RabbitMqCluster(scope, 'orders', { platform, memoryMiB: 1024 });
  const monitoring = new Monitoring(scope, 'monitoring', { platform, ...props });
  const services = () => agentServices(resourcesOf(scope));
  const file = (name: string): string =>
    services()
      .flatMap(({ files }) => files)
      .find(({ path }) => path === `/etc/monitoring/${name}`)?.text ?? '';
  const rules = () =>
    (JSON.parse(file('rules.json')) as { groups: { rules: RenderedRule[] }[] }).groups.flatMap(
      (each) => each.rules,
    );
  return { scope, platform, orders, monitoring, services, file, rules };
}

describe('a Monitoring', () => {
  it('changes nothing of a cluster that it does not watch', () => {
    const alone = stack();
    new RabbitMqCluster(alone, 'orders', {
      platform: new DockerPlatform(alone, 'docker', { subnet: '172.29.0.0/24' }),
      memoryMiB: 1024,
    });
    const rollOutOf = (scope: TerraformStack) => one(resourcesOf(scope), 'terraform_data', 'orders_roll-out');
    expect(rollOutOf(made().scope)).toEqual(rollOutOf(alone));
  });

  it('names the launcher in alerts and on the overview, when it is deployed from a bundle', () => {
    vi.stubEnv('BROKERS_BUNDLE', '/srv/bundle/.offline/images');
    onTestFinished(() => void vi.unstubAllEnvs());
    const { monitoring, orders, file, rules } = made();
    monitoring.watch(orders);
    expect(rules().map(({ annotations }) => annotations?.next)).toContain(
      './offline cdktf-brokers status stack',
    );
    expect(JSON.parse(file('overview.json'))).toMatchObject({
      statusCommand: './offline cdktf-brokers status stack',
    });
    expect(JSON.parse(file('relay.json'))).toMatchObject({ prefix: './offline' });
    expect(file('rules.json') + file('overview.json')).not.toContain('npx');
  });

  it('gives each watched host a node exporter, and keeps the names of its data', () => {
    const { scope, monitoring, orders, services } = made();
    const volumes = () => volumesIn(resourcesOf(scope));
    const before = volumes();
    monitoring.watch(orders, orders, monitoring);
    const ofFirst = services().filter(({ host }) => host.name === 'orders-1');
    expect(ofFirst.map(({ name, isMain }) => [name, isMain])).toEqual([
      ['rabbitmq', true],
      ['node-exporter', undefined],
    ]);
    expect(volumes()).toEqual(before);
  });

  it('scrapes every host, and is deployed after them', () => {
    const { scope, platform, monitoring, orders, file } = made();
    const cache = new ValkeyReplication(scope, 'cache', { platform });
    monitoring.watch(orders, cache);
    for (const { address } of [...orders.nodes, ...cache.nodes, ...monitoring.nodes])
      expect(file('scrape.json')).toContain(`"${address}:9100"`);
    const resources = resourcesOf(scope);
    expect(one(resources, 'terraform_data', 'monitoring_roll-out')['depends_on']).toEqual(
      expect.arrayContaining([
        addressOf(resources, 'orders_roll-out'),
        addressOf(resources, 'cache_roll-out'),
      ]),
    );
  });

  it('takes a threshold that is declared after `watch`, with the name of its queue as text', () => {
    const { monitoring, orders, rules } = made();
    monitoring.watch(orders);
    orders.addQueue('a"%{HOME}{{.}}', { alarm: { backlog: 77 } });
    const { expr = '' } = rules().find(({ alert }) => alert === 'QueueBacklog') ?? {};
    expect(expr).toContain('>= 77');
    expect(expr).not.toMatch(/%\{|\{\{|a"%/);
  });

  it.each([
    ['en', 'docs/alerts.md#servicedown'],
    ['zh', 'docs/zh-CN/alerts.md#servicedown'],
  ] as const)('links an alert in the language %s to %s', (language, section) => {
    const { monitoring, orders, rules } = made({ language });
    monitoring.watch(orders);
    expect(rules().find(({ alert }) => alert === 'ServiceDown')).toMatchObject({
      annotations: { manual: `node_modules/cdktf-brokers/${section}` },
    });
  });

  it('says how many of the servers are running', () => {
    const { monitoring, orders, rules } = made();
    monitoring.watch(orders);
    expect(rules().find(({ alert }) => alert === 'TooFewServers')?.annotations?.['summary']).toMatch(
      /\}\} of 3$/,
    );
  });

  it('renders an alert with its host, the next command and its section', () => {
    const { monitoring, orders, rules } = made({
      language: 'zh',
      manualUrl: 'https://wiki.example.com/%{X}',
    });
    monitoring.watch(orders);
    expect(rules().find(({ alert }) => alert === 'ServiceDown')).toMatchObject({
      labels: { cluster: 'orders', product: 'rabbitmq', severity: 'critical', role: 'cause' },
      annotations: {
        summary: '{{ $labels.host }} 上的 {{ $labels.service }} 已停止服务',
        next: 'npx cdktf-brokers status stack',
        advice: expect.stringContaining('用 `logs HOST` 查看原因') as string,
        manual: String.raw`https://wiki.example.com/{{ "\x25{" }}X}#servicedown`,
      },
    });
  });

  it.each<[Partial<MonitoringProps>, string | undefined, string | undefined]>([
    [{}, undefined, undefined],
    [{}, '192.168.1.5:80', 'http://192.168.1.5:80/vmalert/overview'],
    [{ externalUrl: 'https://example.com/mq/' }, '127.0.0.1:80', 'https://example.com/mq/vmalert/overview'],
  ])('links alerts to the overview with %j and the published port %s', (props, pages, url) => {
    const { platform, monitoring, file } = made(props);
    if (pages !== undefined) platform.publish(monitoring, { pages });
    expect(JSON.parse(file('relay.json'))).toMatchObject({ overview: url ?? monitoring.overviewUrl });
  });

  it("names a cluster's own stack in its commands", () => {
    const { scope, orders } = made();
    const list = new WatchList(new TerraformStack(App.of(scope), 'ops'), Peer.ipv4('10.0.0.1'));
    list.add(orders);
    const wording = { stack: 'ops', language: 'en', manualUrl: '' } as const;
    const rules = JSON.stringify(list.views().map((view) => ruleGroup(view, wording)));
    expect(new Set(rules.match(/(?<=cdktf-brokers \w+ )\w+/g))).toEqual(new Set(['stack']));
  });

  it.each<[Partial<MonitoringProps>, string]>([
    [{ retentionDays: 0 }, 'retentionDays must be a whole number from 1'],
    [{ language: 'de' as 'en' }, 'language must be one of en, zh, got "de"'],
    [{ manualUrl: 'https://me:word@example.com/' }, 'manualUrl must be an HTTP URL without credentials'],
    [{ notfiy: [] } as object, 'did you mean notify?'],
  ])('rejects %j', (props, message) => {
    expect(() => made(props)).toThrow(message);
  });

  it('rejects what it cannot watch', () => {
    const { scope, platform, monitoring, orders } = made();
    expect(() => {
      monitoring.watch(platform as unknown as IWatchable);
    }).toThrow('watch accepts only clusters and HAProxy pairs that this library runs, got stack/docker');
    const other = new DockerPlatform(scope, 'other', { subnet: '172.29.1.0/24' });
    monitoring.watch(orders, new ValkeyReplication(scope, 'cache', { platform: other }));
    expect(() => resourcesOf(scope)).toThrow(
      'watch accepts only clusters that this host can reach, got stack/cache in another network',
    );
    const shop = new TerraformStack(App.of(scope), 'shop');
    const remote = new DockerPlatform(shop, 'remote', { subnet: '172.29.2.0/24', engine: 'ssh://remote' });
    expect(() => {
      monitoring.watch(new ValkeyReplication(shop, 'twin', { platform: remote, name: 'orders' }));
    }).toThrow('Watched clusters must have different names, got orders for stack/orders and shop/twin');
  });
});

describe('an ExternalMonitoring', () => {
  it('rejects a scraper that is not a Peer', () => {
    expect(
      () => new ExternalMonitoring(stack(), 'prometheus', { scraper: '10.0.0.1' as unknown as Peer }),
    ).toThrow("such as Peer.ipv4('10.0.9.5')");
  });
});

describe('custom thresholds, alerts and panels', () => {
  const ALERT = {
    name: 'Channels',
    expression: 'rabbitmq_channels{cluster="$cluster"} > 9',
    summary: '{host}',
  };
  function watching() {
    const fixture = made();
    fixture.monitoring.watch(fixture.orders);
    return fixture;
  }

  it('become rules and panels of their cluster', () => {
    const { monitoring, orders, rules, file } = watching();
    monitoring.addThreshold(orders, { match: 'jobs.*', backlog: 77 });
    monitoring.addAlert(orders, ALERT);
    monitoring.addPanel(orders, { title: 'Open channels', expression: 'rabbitmq_channels' });
    const expression = (name: string) => rules().find(({ alert }) => alert === name)?.expr;
    expect(expression('QueueBacklog')).toMatch(/queue=~.jobs\\+\.\.\*.\}\)\) >= 77/);
    expect(expression('Channels')).toContain('rabbitmq_channels{cluster="orders"} > 9');
    expect(file('dashboards/cluster-orders.json')).toContain('Open channels');
  });

  it.each([
    [{ name: 'HostDown' }, 'got HostDown twice'],
    [{ name: 'two words' }, 'must be letters and digits'],
    [{ expression: 'up) or (up' }, 'balanced brackets'],
  ])('are rejected for the alert %j', (wrong, message) => {
    const { monitoring, orders } = watching();
    expect(() => {
      monitoring.addAlert(orders, { ...ALERT, ...wrong });
    }).toThrow(message);
  });

  it('may come from a subclass that passes no thresholds on, and need a known role', () => {
    let role: AlertRole = 'impact';
    class Extended extends RabbitMqCluster {
      protected override productMetrics(): ProductMetrics {
        const metrics = super.productMetrics();
        const own = { ...ALERT, summary: { en: '', zh: '' }, forSeconds: 0, next: 'status' };
        return {
          ...metrics,
          alerts: (series) => [...metrics.alerts(series), { ...own, severity: 'critical', role }],
        };
      }
    }
    const { scope, platform, monitoring, rules } = made();
    monitoring.watch(new Extended(scope, 'extended', { platform }));
    expect(rules().find(({ alert }) => alert === 'Channels')?.labels).toMatchObject({ role: 'impact' });
    role = 'clients' as AlertRole;
    expect(rules).toThrow(/alert Channels: role must be .*impact.*, got "?clients/);
  });

  it('are rejected for a threshold of another product, and before watch', () => {
    const { monitoring, orders } = made();
    const add = (): void => {
      monitoring.addThreshold(orders, { match: '*', consumerLag: 1 });
    };
    expect(add).toThrow('Call watch with it first');
    monitoring.watch(orders);
    expect(add).toThrow('got consumerLag. Set backlog or withoutConsumer');
  });
});
