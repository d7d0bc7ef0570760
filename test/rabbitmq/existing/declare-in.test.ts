import { App, TerraformStack, TerraformVariable } from 'cdktf';
import { Construct } from 'constructs';
import { RabbitMqCluster, RabbitMqVersion, Secret } from '../../../lib';
import { AlibabaCloudProvider } from '../../../lib/alicloud';
import { EFFECTS } from '../../../lib/rollout/delivery/effects';
import { ACCESS } from '../../../lib/rollout/delivery/shown-texts';
import { PLATFORMS, SeveralStacks } from '../../alicloud/several-stacks';
import { one, platformIn, Resources } from '../../docker/fixture';
import { preparedApp } from '../../prepared-app';

const version = RabbitMqVersion.V4_3;

function createApp() {
  const app = new App();
  const [billing, brokers] = [new TerraformStack(app, 'billing'), new TerraformStack(app, 'brokers')];
  const platform = platformIn(brokers);
  const cluster = new RabbitMqCluster(brokers, 'orders', { platform, version, defaultQueueType: 'classic' });
  const synth = (stack: string) =>
    (JSON.parse(preparedApp(app)[stack] ?? '') as { resource: Resources }).resource;
  return { app, billing, brokers, cluster, synth };
}

describe('declareIn', () => {
  it("changes no resource of the cluster's stack, and deploys after it", () => {
    const { billing, brokers, cluster, synth } = createApp();
    cluster.declareIn(billing).addUser('billing');
    expect(synth('brokers')).toEqual(createApp().synth('brokers'));
    expect([billing.dependsOn(brokers), brokers.dependsOn(billing)]).toEqual([true, false]);
  });

  it.each(Object.entries(PLATFORMS))(
    'exports the role and the security group of %s, and no secret',
    (_, create) => {
      const stacks = new SeveralStacks();
      const brokers = new TerraformStack(stacks.app, 'shared');
      const assumeRole = { roleArn: new TerraformVariable(brokers, 'role', {}).stringValue };
      new AlibabaCloudProvider(brokers, 'provider', { region: 'cn-hangzhou', assumeRole });
      const cluster = new RabbitMqCluster(brokers, 'orders', {
        platform: create(brokers, stacks.network),
        version,
      });
      cluster.declareIn(stacks.billing).addApplication('billing');
      const { locals, output } = stacks.synth(brokers) as Record<
        'locals' | 'output',
        Record<string, unknown>
      >;
      const exported = Object.keys(output).filter((name) => name.startsWith('cross-stack'));
      expect(exported).toHaveLength(1);
      const value = locals[exported.join().replace('cross-stack-output-local', '')];
      expect(value).toContain('var.role');
      expect(value).toContain('alicloud_security_group.');
      expect(value).not.toContain('sensitive');
    },
  );

  it("uses the cluster's vhosts, plugins and queue types, and declares only its own objects", () => {
    const { billing, cluster, synth } = createApp();
    const mine = cluster.declareIn(billing);
    cluster.addVhost('logs', { defaultQueueType: 'stream' });
    cluster.addPlugin('rabbitmq_consistent_hash_exchange');
    mine.addExchange('shards', { type: 'x-consistent-hash' });
    mine.vhost('logs').addQueue('audit');
    mine.addVhost('own').addQueue('jobs');
    const step = one(synth('billing'), 'terraform_data', 'deploy_declarations');
    const { [EFFECTS.noRestart]: objects, [ACCESS]: access } = step['triggers_replace'] as Record<
      string,
      object
    >;
    expect(objects).toEqual({
      'vhost own': 'default_queue_type classic',
      'exchange shards in /': 'type x-consistent-hash',
      'queue audit in logs': 'x-queue-type stream',
      'queue jobs in own': 'x-queue-type classic',
    });
    expect(Object.keys(access ?? {})).toEqual(['permission of administrator in own']);
  });

  it('returns one construct for all scopes of a stack', () => {
    const { billing, cluster } = createApp();
    expect(cluster.declareIn(new Construct(billing, 'wrapper'))).toBe(cluster.declareIn(billing));
  });

  it('rejects a bad scope, a taken id, and what belongs to the cluster', () => {
    const { app, billing, cluster } = createApp();
    expect(() => cluster.declareIn(app)).toThrow('got a construct outside any stack');
    new Construct(billing, 'taken');
    expect(() => cluster.declareIn(billing, 'taken')).toThrow('the id "taken" is taken');
    const mine = cluster.declareIn(billing);
    expect(() => mine.addVhost('/')).toThrow('belongs to the cluster');
    expect(() => mine.addGlobalParameter('cdktf_brokers_declared_1', 1)).toThrow('cannot be declared');
    expect(() => mine.addQueue('jobs').bindTo(cluster.addExchange('shop'))).toThrow('declare it here too');
    mine.addUser('administrator');
    expect(mine.node.validate().join()).toContain('already used');
    mine.addUser('fetched', { password: Secret.fromKms('password') });
    expect(mine.node.validate().join()).toContain('must have a value in Terraform');
  });

  it('rejects a platform without a roll-out, and names the alternative', () => {
    const { brokers, billing, network } = new SeveralStacks();
    const platform = PLATFORMS.EcsPlatform(brokers, network, { rollOut: false });
    const cluster = new RabbitMqCluster(brokers, 'orders', { platform, version });
    expect(() => cluster.declareIn(billing)).toThrow('use RabbitMqCluster.fromAttributes');
  });
});
