import { App, TerraformStack } from 'cdktf';
import {
  DockerPlatform,
  IPlatform,
  RabbitMqCluster,
  RabbitMqClusterProps,
  SshPlatform,
} from '../../../../lib';
import { GroupSpec } from '../../../../lib/core/model/hosts/host';
import { DockerGroup } from '../../../../lib/docker/docker-group';
import { PoolGroup } from '../../../../lib/machine/pool/pool-group';

const MACHINES = ['10.0.0.11', '10.0.0.12', '10.0.0.13'];
let stack: TerraformStack;

beforeEach(() => {
  stack = new TerraformStack(new App(), 'shop');
});

function add(name: string, platform: IPlatform, props: Partial<RabbitMqClusterProps> = {}): void {
  new RabbitMqCluster(stack, name, { platform, ...props });
}

/** Returns the lines of the share's file on each host of the group `name`. */
function listShares(name: string): readonly (string | undefined)[] {
  const group = stack.node.findAll().find(({ node }) => node.id === name && node.scope !== stack);
  const { hosts = [] }: Partial<GroupSpec> =
    group instanceof PoolGroup ? group.spec : { ...(group instanceof DockerGroup && { hosts: group.hosts }) };
  return hosts.map(({ services: [broker] }) =>
    broker?.files.find(({ path }) => path.endsWith('/shared-machine-limits.conf'))?.text.replace(/\n/g, ' '),
  );
}

function share(reservedMiB: number, shares: number): unknown {
  return expect.stringContaining(`MEMORY_RESERVED_MIB=${reservedMiB} MEMORY_SHARES=${shares} `);
}

it("a stack's brokers on one engine divide what its other hosts leave, including later ones", () => {
  const platform = new DockerPlatform(stack, 'docker');
  add('orders', platform, { hosts: 1 });
  expect(listShares('orders')).toEqual([undefined]);
  add('mail', new DockerPlatform(stack, 'second'));
  add('fixed', platform, { memoryMiB: 1000 });
  add('far', new DockerPlatform(stack, 'remote', { engine: 'ssh://mq' }));
  expect(listShares('orders')).toEqual([share(3000, 4)]);
  expect(listShares('fixed')).toEqual([undefined, undefined, undefined]);
});

it('on servers, only the hosts of the same machine count', () => {
  const platform = new SshPlatform(stack, 'servers', { machines: MACHINES });
  add('orders', platform);
  expect(listShares('orders')).toEqual([undefined, undefined, undefined]);
  add('mail', platform, { hosts: 1, memoryMiB: 700 });
  expect(listShares('orders')).toEqual([share(700, 1), undefined, undefined]);
});

it.each<[Partial<RabbitMqClusterProps>, unknown]>([
  [{}, expect.stringContaining('LOG_KEY=quorum_queue.wal_max_size_bytes LOG_DIVISOR=16 ')],
  [{ memoryWatermark: { relative: 0.3 } }, expect.stringContaining('LOG_DIVISOR=32 ')],
  [{ settings: { 'quorum_queue.wal_max_size_bytes': 64_000_000 } }, expect.stringContaining('LOG_KEY= ')],
  [{ memoryWatermark: { absoluteMiB: 4000 } }, undefined],
])('a share leaves the options %j in force', (props, expected) => {
  add('orders', new DockerPlatform(stack, 'docker'), props);
  expect(listShares('orders')[0]).toEqual(expected);
});
