import { App, TerraformStack, Testing } from 'cdktf';
import { Construct } from 'constructs';
import * as brokers from '../../../../lib';
import * as alicloud from '../../../../lib/alicloud';
import { TerraformData } from '../../../../lib/core/terraform/blocks/terraform-data';
import { guardStack } from '../../../../lib/core/terraform/guards/guards';
import { resourcesAlone } from '../../../e2e/support/resources-alone';
import { IMPORTED_NETWORK, PLATFORMS } from '../platforms';

type Place = (id: string) => [scope: Construct, id: string];
type CreatePlatform = (scope: Construct, id: string) => brokers.IPlatform;

/** Declares every kind of construct that derives a name from its path. */
function declareAll(stack: TerraformStack, create: CreatePlatform, at: Place): void {
  const platform = create(...at('hosts'));
  const orders = new brokers.RabbitMqCluster(...at('orders'), { platform });
  const cache = new brokers.ValkeyReplication(...at('cache'), { platform });
  const events = new brokers.KafkaCluster(...at('events'), { platform });
  new brokers.RocketMqCluster(...at('jobs'), { platform });
  new brokers.ZooKeeperEnsemble(...at('locks'), { platform });
  for (const cluster of [orders, cache, events]) cluster.addUser('app');
  new TerraformData(...at('own'), {});
  const network = stack.node.tryFindChild('network');
  if (!(platform instanceof alicloud.EcsPlatform && network instanceof alicloud.Network)) {
    new brokers.Backup(...at('backup'), { of: [cache], to: brokers.Backup.folder('/mnt/backups') });
    return;
  }
  const to = brokers.Backup.oss('shop-backups');
  new brokers.Backup(...at('backup'), { of: [cache], to });
  new brokers.HaproxyPair(...at('front'), { platform, listeners: orders.listeners() });
  orders.connections.allowFrom(new alicloud.SecurityGroup(...at('web'), { network }), brokers.Port.amqp);
  const balancer = new alicloud.LoadBalancer(...at('balancer'), {
    network,
    servers: platform,
    listeners: orders.listeners(),
    allowFrom: [brokers.Peer.ipv4('10.0.0.0/8')],
  });
  const alarms = new alicloud.CloudMonitorAlarms(...at('alarms'), {
    servers: platform,
    contactGroups: ['ops'],
  });
  for (const each of [orders, balancer]) alarms.watch(each);
}

/** Gives each construct another scope and another id. */
function createWrapper(stack: TerraformStack, options?: brokers.MoveOptions): Place {
  // The order of the `moved` blocks is that of the constructs.
  guardStack(stack);
  const wrapper = new Construct(stack, 'messaging');
  return (id) => {
    brokers.recordMoves(stack, [{ from: id, to: `messaging/new-${id}` }], options);
    return [wrapper, `new-${id}`];
  };
}

describe.each(Object.entries(PLATFORMS))('on %s', (name, create) => {
  function createUnmoved(): TerraformStack {
    const stack = new TerraformStack(new App(), 'shop');
    guardStack(stack);
    declareAll(stack, create, (id) => [stack, id]);
    return stack;
  }

  it('constructs that move into a wrapper keep all their resources and arguments', () => {
    const stack = new TerraformStack(new App(), 'shop');
    declareAll(stack, create, createWrapper(stack));
    expect(resourcesAlone(stack)).toEqual(resourcesAlone(createUnmoved()));
  });

  it('constructs that move to another stack keep them too, and their platform records its origin', () => {
    const stack = new TerraformStack(new App(), 'brokers');
    const options = { fromStack: 'shop' };
    if (name.includes('ECS')) brokers.recordMoves(stack, [{ from: 'network', to: 'network' }], options);
    declareAll(stack, create, createWrapper(stack, options));
    const text = JSON.stringify(resourcesAlone(stack));
    expect(text).toContain(' from stack shop');
    // Error messages name the stack for a confirmation or a command.
    const renamed = text
      .replace(' from stack shop', '')
      .replace(/(confirm\\":\{\\"|status )brokers/g, '$1shop');
    // A request has the stack's name for the same reason, and its file is named by its digest.
    const parse = (json: string): unknown => JSON.parse(json.replace(/(requests\/\w+)-\w+/g, '$1'));
    expect(parse(renamed)).toEqual(parse(JSON.stringify(resourcesAlone(createUnmoved()))));
  });
});

it('the firewall rules of a cluster that moves to another stack keep their names and priorities', () => {
  const listRules = (isMoved: boolean): readonly string[] => {
    const app = new App();
    const [base, shop] = [new TerraformStack(app, 'base'), new TerraformStack(app, 'shop')];
    const stack = isMoved ? new TerraformStack(app, 'brokers') : base;
    const moves = ['network', 'ecs', 'orders'].map((id) => ({ from: id, to: id }));
    if (isMoved) brokers.recordMoves(stack, moves, { fromStack: 'base' });
    const orders = new brokers.RabbitMqCluster(stack, 'orders', { platform: PLATFORMS.ECS(stack, 'ecs') });
    const network = IMPORTED_NETWORK;
    new alicloud.AlibabaCloudProvider(shop, 'provider', { region: 'cn-hangzhou' });
    orders.connections.allowFrom(new alicloud.SecurityGroup(base, 'tools', { network }), brokers.Port.amqp);
    new alicloud.SecurityGroup(shop, 'web', { network }).connections.allowTo(orders, brokers.Port.amqp);
    return [stack, shop].flatMap(
      (each) => Testing.synth(each, true).match(/"\S*ingress-\S*":|"priority.*/g) ?? [],
    );
  };
  expect(listRules(false).join()).toMatch(/tools.*priority/);
  expect(listRules(true)).toEqual(listRules(false));
});

describe('recordMoves', () => {
  const MOVE = { from: 'password', to: 'site/password' };
  let stack: TerraformStack;

  beforeEach(() => {
    stack = new TerraformStack(new App(), 'shop');
  });

  it.each([
    [[{ from: '', to: 'a' }], 'from must be construct ids separated by slashes, got ""'],
    [[{ from: 'a', to: '/b' }], 'to must be construct ids separated by slashes, got "/b"'],
    [[{ from: 'a' }], 'to'],
    [MOVE, 'moves must be a list'],
    [[MOVE, { ...MOVE, to: 'b' }], 'two moves have "password" as from'],
    [[MOVE, { ...MOVE, from: 'b' }], 'two moves have "site/password" as to'],
  ])('rejects %j', (moves, message) => {
    const record = (): void => {
      brokers.recordMoves(stack, moves as brokers.ConstructMove[]);
    };
    expect(record).toThrow(brokers.ValidationError);
    stack = new TerraformStack(new App(), 'shop');
    expect(record).toThrow(message);
  });

  it('rejects a call after the construct was created', () => {
    brokers.Secret.generate(new Construct(stack, 'site'), 'password');
    expect(() => {
      brokers.recordMoves(stack, [MOVE]);
    }).toThrow('call recordMoves before you create it');
  });

  it('rejects a path that no construct has', () => {
    brokers.recordMoves(stack, [MOVE]);
    expect(() => Testing.synth(stack, true)).toThrow('the stack has no construct "site/password"');
  });

  it.each(['shop', 'base'])('rejects a new construct at the previous path in stack %s', (name) => {
    const base = new TerraformStack(App.of(stack), 'base');
    brokers.recordMoves(stack, [MOVE], { fromStack: 'base' });
    brokers.Secret.generate(new Construct(stack, 'site'), 'password');
    brokers.Secret.generate(name === 'shop' ? stack : base, 'password');
    expect(() => Testing.synth(stack, true)).toThrow(`which ${name}/password has too`);
  });

  it('lets the wrapper take the previous id, and leaves a second wrapper alone', () => {
    brokers.recordMoves(stack, [{ from: 'orders', to: 'orders/cluster' }]);
    const [first, second] = ['orders', 'billing'].map(
      (id) => new TerraformData(new Construct(stack, id), 'cluster', {}).friendlyUniqueId,
    );
    stack.runAllValidations();
    expect([first, second]).toEqual(['orders', expect.stringMatching(/^billing_cluster_/)]);
  });
});
