import { App, TerraformStack, Testing } from 'cdktf';
import { readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import * as brokers from '../../lib';
import { REPAIRS } from '../../lib/rollout/delivery/shown-group';
import { machineAgents } from '../../lib/rollout/stack/stack-agents';
import { SshClient } from '../../lib/ssh/agent/client';
import { SshRequest } from '../../lib/ssh/agent/request';
import { errorOf } from '../error-of';
import { destroyPool } from '../machine/agent/folder-machines';

const MACHINES = ['ops@10.0.0.11', 'ops@10.0.0.12:2222', { login: 'third', address: '10.0.0.13' }];

function placed(props: object = {}, app = new App()) {
  const stack = new TerraformStack(app, 'messaging');
  const platform = new brokers.SshPlatform(stack, 'servers', { machines: MACHINES, ...props });
  const cache = (id = 'cache', more: object = {}) =>
    new brokers.ValkeyReplication(stack, id, { platform, ...more });
  const synth = (): string => Testing.synth(stack, true);
  const triggersOf = (step: string): unknown => {
    const { resource } = JSON.parse(synth()) as {
      resource: { terraform_data: Record<string, { triggers_replace: unknown }> };
    };
    return Object.entries(resource.terraform_data).find(([name]) => name.includes(step))?.[1]
      .triggers_replace;
  };
  return { stack, platform, cache, synth, triggersOf };
}

describe('SshPlatform', () => {
  it('needs no provider, and renders the same bytes each time', () => {
    const [one = '', other] = [placed(), placed()].map(({ cache, synth }) => (cache(), synth()));
    expect(one).toBe(other);
    expect(JSON.parse(one)).not.toHaveProperty('provider');
    expect(Object.keys((JSON.parse(one) as { resource: object }).resource)).toEqual(['terraform_data']);
  });

  it('puts host n on machine n, unless the group chooses', () => {
    expect(placed().cache().endpoints).toEqual(['10.0.0.11:26379', '10.0.0.12:26379', '10.0.0.13:26379']);
    const addresses = ['10.0.0.13', '10.0.0.11', '10.0.0.12'];
    expect(
      placed()
        .cache('cache', { addresses })
        .nodes.map(({ address }) => address),
    ).toEqual(addresses);
  });

  it('changes nothing of a group when another group and another machine are added', () => {
    const [alone, beside] = [placed(), placed({ machines: [...MACHINES, '10.0.0.14'] })];
    new brokers.ZooKeeperEnsemble(beside.stack, 'locks', { platform: beside.platform });
    const [before, after] = [alone, beside].map(({ cache, triggersOf }) => {
      cache();
      return { ...(triggersOf('cache_roll-out') as object), [REPAIRS]: '' };
    });
    expect(JSON.stringify(before)).toContain('/var/lib/brokers/data/messaging/<host>/server');
    expect(after).toEqual(before);
  });

  it('adds up the memory of a machine, and rejects more than it has', () => {
    const { cache, stack, platform, synth, triggersOf } = placed({
      machines: [{ login: '10.0.0.11', memoryMiB: 2000 }, ...MACHINES.slice(1)],
    });
    cache('cache', { memoryMiB: 1000 });
    expect(triggersOf('prepare')).toHaveProperty('neededMemoryMiB', '1032, 1032, 1032');
    new brokers.RabbitMqCluster(stack, 'orders', { platform, memoryMiB: 1024 });
    expect(synth).toThrow('hosts must fit the 2000 MiB of 10.0.0.11, got 2056 (cache-1 1032, orders-1 1024)');
  });

  it('rejects two groups that want the same ports', () => {
    const { cache, synth } = placed();
    cache('one');
    cache('other');
    expect(synth).toThrow(
      /different ports, got 26379 \(sentinel\), .*\b6379 .* for both one-1 and other-1 on 10.0.0.11/,
    );
  });

  it('opens ports to the other hosts, and to whom the code allows', () => {
    const { cache, triggersOf } = placed({ openPorts: true });
    cache().connections.allowFrom(brokers.Peer.ipv4('10.1.0.0/16'), brokers.Port.tcp(6379));
    const { firewall } = triggersOf('prepare') as { firewall: string[] };
    expect(
      firewall.filter((rule) => rule.startsWith('10.0.0.11 tcp-6379')).map((rule) => rule.split(' ').at(-1)),
    ).toEqual(['10.0.0.12', '10.0.0.13', '10.1.0.0/16']);
  });

  it.each([
    [{ machines: [] }, 'machines must name a server'],
    [{ machines: 'ops@10.0.0.11' }, 'machines must be'],
    [{ machines: [null] }, 'machines[0] must be a login'],
    [{ machines: ['a@10.0.0.11', 'b@10.0.0.11:22'] }, 'each server once, got 10.0.0.11 twice'],
    [{ machines: ['-oProxyCommand=x@10.0.0.11'] }, 'must be [USER@]HOST[:PORT]'],
    [{ machines: ['10.0.0.11:70000'] }, 'must be [USER@]HOST[:PORT]'],
    [{ machines: ['ops@mq-a'] }, "write e.g. { login: 'ops@mq-a', address: '10.0.0.11' }"],
    [{ machines: ['127.0.0.1:2201'] }, 'needs the IPv4 address at which the other machines reach it'],
    [{ machines: ['224.0.0.18'] }, 'needs the IPv4 address at which the other machines reach it'],
    [{ sshConfig: '' }, 'sshConfig must be the path of a file'],
    [{ machines: [{ login: 'a', adress: '10.0.0.11' }] }, 'adress'],
    [{ machines: MACHINES.slice(1) }, 'needs a machine of its own, got 3 hosts on 2'],
    [{ name: 'a.b' }, 'name must be'],
    [{ dataDirectory: '/data/../etc' }, 'dataDirectory must be an absolute path'],
    [{ dataDirectory: '/opt/brokers/services' }, 'dataDirectory must survive'],
    [{ removalPolicy: 'destroy' }, 'removalPolicy must be'],
    [{ systemUpdates: '$(date)' }, 'systemUpdates must be'],
    [{ sidecarPorts: { cahce: 30_000 } }, 'sidecarPorts must name groups, got cahce'],
    [{ images: brokers.Images.fromRegistry({ valkey: 'valkey@sha256:00' }) }, 'must be NAME:TAG'],
  ])('rejects %j', (props, message) => {
    expect(() => {
      const { cache, synth } = placed(props);
      cache();
      synth();
    }).toThrow(message);
  });

  it.each([
    [['10.0.0.11', '10.0.0.12', '10.0.0.11'], 'needs a machine of its own, got 10.0.0.11 twice'],
    [['10.0.0.11', '10.0.0.12', '10.0.0.14'], 'must be those of machines, got 10.0.0.14'],
  ])('rejects the addresses %j', (addresses, message) => {
    expect(() => placed().cache('cache', { addresses })).toThrow(message);
  });

  it.each(['10.0.0.13', '127.0.0.1', '0.0.0.0', '224.0.0.18'])('rejects the virtual IP %s', (address) => {
    expect(() => placed().platform.reserveFloatingAddress('front', address)).toThrow(
      `that no machine or other HAProxy pair uses, got "${address}"`,
    );
  });

  it('rejects a second platform on a server of its stack', () => {
    const { stack } = placed();
    const beside = (scope: TerraformStack, login: string) =>
      new brokers.SshPlatform(scope, login, { machines: [{ login, address: '10.0.0.12' }] });
    beside(stack, 'of-another-network');
    beside(new TerraformStack(App.of(stack), 'other'), '10.0.0.12');
    expect(() => beside(stack, 'root@10.0.0.12')).toThrow('got 10.0.0.12, which messaging/servers has too');
  });

  it("finds a configuration below the user's home", () => {
    const { stack } = placed({ sshConfig: '~/.ssh/brokers' });
    const directory = Testing.fullSynth(stack);
    const [agent] = machineAgents(join(directory, 'stacks/messaging'));
    const path = join(agent?.directory ?? '', agent?.input.request ?? '');
    const { access } = JSON.parse(readFileSync(path, 'utf8')) as SshRequest;
    expect(access.config).toBe('~/.ssh/brokers');
    expect(new SshClient('third', access).argumentsFor()).toContain(join(homedir(), '.ssh/brokers'));
  });

  it('lets RocketMQ detect that anybody could connect without credentials', () => {
    const { stack, platform, synth } = placed({ openPorts: true });
    const cluster = new brokers.RocketMqCluster(stack, 'mq', { platform, authentication: false });
    cluster.connections.allowDefaultPortFrom(brokers.Peer.anyIpv4());
    expect(synth).toThrow(/port \d+ of mq-1/);
  });

  it('does not print a password that is part of a login', () => {
    expect(errorOf(() => placed({ machines: ['ops:hunter2@10.0.0.11'] }))).not.toContain('hunter2');
  });
});

it.each([
  [{}, 3],
  [{ removalPolicy: 'retain' }, 3],
  [{ removalPolicy: 'delete' }, 0],
] as const)('a destroy with %j leaves the data on %i servers', async (policy, withData) => {
  const left = await destroyPool((app) => {
    const { stack, cache } = placed(policy, app);
    cache();
    return stack;
  });
  expect(left).toEqual({ withPrograms: 0, withData });
});
