import { Connections } from '../../lib/core/connections/connections';
import { Peer } from '../../lib/core/connections/peer';
import { Port } from '../../lib/core/connections/port';
import { Testing, TerraformStack } from 'cdktf';
import { ValidationError } from '../../lib/core/model/errors';
import { commandsOf } from '../../lib/core/model/hosts/service';
import { omitUndefined } from '../../lib/core/model/options/options';
import { packScripts } from '../../lib/core/node/archive';
import { Secret } from '../../lib/core/secret';
import { HaproxyListener } from '../../lib/proxy/haproxy-listener';
import { HaproxyPair } from '../../lib/proxy/haproxy-pair';
import { HaproxyPairProps } from '../../lib/proxy/haproxy-pair-props';
import { HaproxyVersion } from '../../lib/proxy/haproxy-version';
import { brokers, FakePlatform, placePair } from './fake-platform';

const HAPROXY = '/etc/haproxy/haproxy.cfg';
const KEEPALIVED = '/etc/keepalived/keepalived.conf';

describe('HaproxyPair', () => {
  it('adds extra lines to their sections', () => {
    const extraLines = { global: ['spread-checks 5'], defaults: ['option dontlog-normal'] };
    expect(placePair({ extraLines }).platform.file(0, HAPROXY)).toMatch(
      /^global\n.*spread-checks 5\n.*^defaults\n.*option dontlog-normal\n/ms,
    );
  });

  it("can reach its listeners' targets, and opens none of its own ports", () => {
    const rules: string[] = [];
    const group = (securityGroupId: string) => ({
      securityGroupId,
      addIngress: ({ rule }: Peer, port: Port) => {
        rules.push(`${JSON.stringify(rule)} to ${port.toString()} of ${securityGroupId}`);
      },
    });
    const target = {
      ...brokers(3),
      managementPort: 15_672,
      connections: new Connections([group('sg-brokers')]),
    };
    const listeners = [HaproxyListener.amqp(target)];
    placePair({ listeners }, new Connections([group('sg-proxies')]));
    const proxies = '{"kind":"security-group","securityGroupId":"sg-proxies"}';
    expect(rules).toEqual([`${proxies} to tcp-5672 of sg-brokers`, `${proxies} to tcp-15672 of sg-brokers`]);
  });

  it('is two hosts with the addresses of the platform', () => {
    const { pair, platform } = placePair();
    expect(pair.nodes).toEqual([
      { name: 'proxy-1', address: '10.0.0.21' },
      { name: 'proxy-2', address: '10.0.0.22' },
    ]);
    expect(platform.requests).toMatchObject([{ group: 'proxy', count: 2, kinds: ['proxy'] }]);
    expect(platform.group.name).toBe('proxy');
    expect(platform.group.hosts.map(({ name, address }) => ({ name, address }))).toEqual(pair.nodes);
    expect(pair.ready.fqn).toBe('terraform_data.members');
  });

  it('asks the platform for the addresses that it is given', () => {
    const { pair, platform } = placePair({
      name: 'front',
      addresses: ['10.0.0.31', '10.0.0.32'],
      floatingAddress: '10.0.0.30',
    });
    expect(platform.requests[0]?.addresses).toEqual(['10.0.0.31', '10.0.0.32']);
    expect(platform.floating).toEqual(['10.0.0.30']);
    expect(pair.nodes.map(({ name }) => name)).toEqual(['front-1', 'front-2']);
    expect(pair.endpoint('amqp')).toBe('10.0.0.30:5672');
  });

  it('exposes the addresses of its listeners and its statistics page', () => {
    const { pair } = placePair({
      listeners: [HaproxyListener.amqp(brokers(1)), HaproxyListener.management(brokers(1), { port: 8080 })],
      statistics: { port: 9000, uri: '/state' },
    });
    expect(pair.endpoint('amqp')).toBe('10.0.0.20:5672');
    expect(pair.endpoint('management')).toBe('10.0.0.20:8080');
    expect(pair.statisticsPort).toBe(9000);
    expect(pair.statisticsUrl).toBe('http://10.0.0.20:9000/state');
    expect(() => pair.endpoint('mqtt')).toThrow(/no listener "mqtt": use one of amqp, management/);
  });

  it('gives both hosts one haproxy.cfg, and each its own keepalived.conf', () => {
    const { platform } = placePair();
    expect(platform.file(0, HAPROXY)).toBe(platform.file(1, HAPROXY));
    expect(platform.file(0, KEEPALIVED)).toContain(
      'unicast_src_ip 10.0.0.21\n  unicast_peer {\n    10.0.0.22\n',
    );
    expect(platform.file(1, KEEPALIVED)).toContain(
      'unicast_src_ip 10.0.0.22\n  unicast_peer {\n    10.0.0.21\n',
    );
    const [first, second] = [0, 1].map((host) => /priority (\d+)/.exec(platform.file(host, KEEPALIVED))?.[1]);
    expect(Number(first)).toBeGreaterThan(Number(second));
  });

  it('lets only its two hosts reach the health port', () => {
    expect(placePair().platform.file(0, HAPROXY)).toContain(
      'reject unless { src 127.0.0.0/8 10.0.0.21 10.0.0.22 10.0.0.20 }',
    );
  });

  it('changes nothing but haproxy.cfg when brokers are added, and that by a reload', () => {
    const target = brokers(3);
    const { platform } = placePair({ listeners: [HaproxyListener.amqp(target)] });
    const before = platform.group;
    target.nodes.push({ name: 'rabbit-4', address: '10.0.0.14' }, { name: 'rabbit-5', address: '10.0.0.15' });
    const after = platform.group;
    expect(after.hosts).toHaveLength(2);
    after.hosts.forEach(({ services: [service] }, index) => {
      const earlier = before.hosts[index]?.services[0];
      const changed = service?.files.filter((file, i) => file.text !== earlier?.files[i]?.text);
      expect(changed?.map(({ path, onChange }) => [path, onChange])).toEqual([[HAPROXY, 'reload']]);
      expect({ ...service, files: [] }).toEqual({ ...earlier, files: [] });
    });
    expect(platform.file(0, HAPROXY)).toContain('server rabbit-5 10.0.0.15:5672 check');
  });

  it("is computed once while its listeners' targets are unchanged", () => {
    const target = brokers(3);
    const { platform } = placePair({ listeners: [HaproxyListener.amqp(target)] });
    const before = platform.group;
    expect(platform.group).toBe(before);
    target.nodes.push({ name: 'rabbit-4', address: '10.0.0.14' });
    expect(platform.group).not.toBe(before);
  });

  it('depends once on each of its brokers and its after resources', () => {
    const target = brokers(1);
    const other = { fqn: 'docker_network.other' };
    const { platform } = placePair({
      listeners: [HaproxyListener.amqp(target), HaproxyListener.management(target)],
      after: [other],
    });
    expect(platform.after).toEqual([target.ready, other]);
  });

  it('opens each port to those who need it', () => {
    const { platform } = placePair();
    expect(platform.service(0).ports.map(({ name, from, audience }) => [name, from, audience])).toEqual([
      ['amqp', 5672, 'clients'],
      ['statistics', 1080, 'operators'],
      ['health', 8405, 'group'],
      ['vrrp', 0, 'group'],
    ]);
  });

  it('asks for no more capabilities than it needs', () => {
    const capabilities = (props: Partial<HaproxyPairProps>) =>
      placePair(props).platform.service(0).capabilities;
    const usual = ['KILL', 'NET_ADMIN', 'NET_RAW', 'SETGID', 'SETUID'];
    expect(capabilities({})).toEqual(usual);
    expect(capabilities({ statistics: { port: 80 } })).toEqual([...usual, 'NET_BIND_SERVICE']);
  });

  it('has enough open files for the connections it takes', () => {
    const { platform } = placePair({
      listeners: [HaproxyListener.amqp(brokers(1), { maxConnections: 10_000 })],
    });
    expect(platform.service(0).openFiles).toBeGreaterThan(20_000);
  });

  it('generates the password of the statistics page, and keeps it out of every file', () => {
    const { pair, platform } = placePair();
    const { secrets, files } = platform.service(0);
    expect(secrets).toEqual([
      { name: 'statistics-password', secret: pair.statisticsPassword, onChange: 'reload' },
    ]);
    const texts = files.map(({ text }) => text);
    expect(texts.join()).toContain('stats auth "admin:${STATISTICS_PASSWORD}"');
    expect(texts.join()).not.toContain(pair.statisticsPassword.value);
    expect(texts.join()).not.toContain('TfToken');
  });

  it('has the password of a probe as a secret named after the listener', () => {
    const platform = new FakePlatform();
    const stack = new TerraformStack(Testing.app(), 'stack');
    const password = Secret.fromVariable(stack, 'monitor_password');
    const probe = { kind: 'http', path: '/api/overview', login: { user: 'monitor', password } } as const;
    const listeners = [HaproxyListener.amqp(brokers(1), { check: { probe } })];
    const pair = new HaproxyPair(stack, 'proxy', { platform, listeners });
    for (const { secrets, files } of [0, 1].map((host) => platform.service(host))) {
      expect(secrets).toEqual([
        { name: 'statistics-password', secret: pair.statisticsPassword, onChange: 'reload' },
        { name: 'probe-amqp', secret: password, onChange: 'reload' },
      ]);
      for (const { text } of files) expect(text).not.toContain(password.value);
    }
  });

  it('is named after its id by default, so that two pairs in a stack differ', () => {
    const platform = new FakePlatform();
    const stack = new TerraformStack(Testing.app(), 'stack');
    const listeners = [HaproxyListener.amqp(brokers(1))];
    const names = (id: string, name?: string) =>
      new HaproxyPair(stack, id, { platform, listeners, ...omitUndefined({ name }) }).nodes.map(
        (host) => host.name,
      );
    expect(names('proxy')).toEqual(['proxy-1', 'proxy-2']);
    expect(names('front')).toEqual(['front-1', 'front-2']);
    expect(names('Front_End', 'back')).toEqual(['back-1', 'back-2']);
  });

  it('tells the brokers to expect the PROXY protocol when a listener asks for it', () => {
    let told = 0;
    const target = { ...brokers(1), expectProxyProtocol: () => (told += 1) };
    placePair({ listeners: [HaproxyListener.amqp(target)] });
    expect(told).toBe(0);
    placePair({ listeners: [HaproxyListener.amqp(target, { proxyProtocol: true })] });
    expect(told).toBe(1);
  });

  it('accepts a password that is a secret, and no plain text', () => {
    const platform = new FakePlatform();
    const stack = new TerraformStack(Testing.app(), 'stack');
    const password = Secret.fromVariable(stack, 'statistics_password');
    const listeners = [HaproxyListener.amqp(brokers(1))];
    const pair = new HaproxyPair(stack, 'proxy', { platform, listeners, statistics: { password } });
    expect(pair.statisticsPassword).toBe(password);
    const plain = 'hunter2' as unknown as Secret;
    expect(
      () => new HaproxyPair(stack, 'other', { platform, listeners, statistics: { password: plain } }),
    ).toThrow(/statistics.password must be a Secret, got plain text/);
  });

  it.each<[HaproxyVersion | undefined, string, readonly string[]]>([
    [undefined, '3.2', []],
    ['3.0', '3.0', []],
    ['3.4', '3.4', ['version 3.4 is newer than the newest that this library supports, 3.2,']],
    ['4.0', '4.0', ['version 4.0 is newer than the newest that this library supports, 3.2,']],
  ])(
    'of version %s has the image of %s, and warns of one that is not known',
    (version, expected, warnings) => {
      const { pair, platform } = placePair(omitUndefined({ version }));
      const versions = platform.group.hosts.map(({ services: [service] }) => service?.software.version);
      expect(versions).toEqual([expected, expected]);
      const told = pair.node.metadata.map(({ data }) => data as string);
      expect(told).toEqual(warnings.map((warning) => expect.stringContaining(warning) as string));
    },
  );

  it.each(['2.7', '1.8', '3.2.1', '3', 'latest'])('rejects version %s', (version) => {
    expect(() => placePair({ version: version as HaproxyVersion })).toThrow(
      `version must be one of 2.6, 2.8, 3.0, 3.2 or a later series, got "${version}"`,
    );
  });

  it('passes its options to the files', () => {
    const { platform } = placePair({
      vrrp: { virtualRouterId: 7, advertSeconds: 0.2, missedAdverts: 3, extraLines: ['debug 0'] },
      version: '2.8',
      healthPort: 8500,
      reloadDrainSeconds: 60,
      extraLines: { global: ['spread-checks 5'], defaults: ['option dontlog-normal'] },
      memoryMiB: 256,
      readyTimeoutSeconds: 30,
    });
    for (const line of [
      'virtual_router_id 7',
      'advert_int 0.2',
      'down_timer_adverts 3',
      'debug 0',
      'proxy-check 8500"',
    ]) {
      expect(platform.file(0, KEEPALIVED)).toContain(line);
    }
    for (const line of [
      'hard-stop-after 60s',
      'spread-checks 5',
      'option dontlog-normal',
      'bind 0.0.0.0:8500',
    ]) {
      expect(platform.file(0, HAPROXY)).toContain(line);
    }
    expect(platform.service(0)).toMatchObject({
      software: { kind: 'proxy', version: '2.8' },
      memoryMiB: 256,
      environment: { FLOATING_ADDRESS: '10.0.0.20', HEALTH_PORT: '8500' },
    });
    expect(platform.group.readyTimeoutSeconds).toBe(30);
  });

  it('derives the router id from its name, so it is the same on both hosts and differs between pairs', () => {
    const ids = (name: string) => {
      const { platform } = placePair({ name });
      return [0, 1].map((host) => /virtual_router_id (\d+)/.exec(platform.file(host, KEEPALIVED))?.[1]);
    };
    const [first, second] = ids('front');
    expect(first).toBe(second);
    expect(ids('back')[0]).not.toBe(first);
  });

  it('ships the scripts that its commands name', () => {
    const { platform } = placePair();
    const { scripts, command, healthCheck, operations } = platform.service(0);
    const shipped = packScripts(scripts).map(({ name }) => `/opt/brokers/bin/${name}`);
    const used = [
      command[0],
      healthCheck.command[0],
      ...commandsOf(operations).map((words) => words[0]),
      /script "(\S+)/.exec(platform.file(0, KEEPALIVED))?.[1],
    ];
    for (const path of [...used, '/opt/brokers/bin/install-files']) expect(shipped).toContain(path);
  });

  const rejected: [string, Partial<HaproxyPairProps>, RegExp][] = [
    ['a name that is no host name', { name: 'Proxy_1' }, /^stack\/proxy: name must be a host name/],
    ['half a mebibyte', { memoryMiB: 64.5 }, /memoryMiB must be a whole number from 64 .* got 64.5/],
    ['no time to wait', { readyTimeoutSeconds: 0 }, /readyTimeoutSeconds must be a whole number .* got 0/],
    ['one address', { addresses: ['10.0.0.31'] }, /addresses must name two hosts, got 1/],
    ['no listener', { listeners: [] }, /listeners must not be empty/],
    [
      'two listeners on one port',
      { listeners: [HaproxyListener.amqp(brokers(1)), HaproxyListener.amqp(brokers(1), { name: 'again' })] },
      /ports must differ, got 5672/,
    ],
    ['router id 300', { vrrp: { virtualRouterId: 300 } }, /virtualRouterId must be .* got 300/],
    ['a floating address that a host owns', { floatingAddress: '10.0.0.21' }, /must differ, got 10.0.0.21/],
  ];

  it.each(rejected)('rejects %s at construction', (_, props, message) => {
    expect(() => placePair(props)).toThrow(ValidationError);
    expect(() => placePair(props)).toThrow(message);
  });
});
