import { App, TerraformStack, Testing, Token } from 'cdktf';
import { createHash } from 'node:crypto';
import { parseSettings } from '../../lib/environments/settings/settings';
import { RabbitMqCluster } from '../../lib/rabbitmq/cluster';
import { ProdStack } from '../../stacks/prod';
import { NETWORK, oneCluster } from '../stacks/fewest-settings';
import { platformIn } from './ecs-fixture';
import { stackOf } from './synthesis';

/** Synthesises `stack`. Returns the number of script bundles in a bucket, and whether machines get a role. */
function outcome(stack: TerraformStack): { readonly bundles: number; readonly hasRole: boolean } {
  const { resource } = JSON.parse(Testing.synth(stack, true)) as {
    resource: Record<string, Record<string, { input?: { scripts?: string[] } }>>;
  };
  const bundles = Object.values(resource['terraform_data'] ?? {}).flatMap(
    ({ input }) => input?.scripts ?? [],
  );
  return { bundles: bundles.length, hasRole: 'alicloud_ecs_ram_role_attachment' in resource };
}

describe('a machine without a roll-out', () => {
  const outcomeOf = (settings: object) =>
    outcome(
      new ProdStack(new App(), 'prod', parseSettings('test', { ...NETWORK, rollOut: false, ...settings })),
    );
  const KMS = { secrets: 'kms', ramRole: 'brokers' };

  it.each(
    [oneCluster('zookeeper'), oneCluster('valkey', { frontEnd: 'haproxy-keepalived' })].flatMap((each) => [
      each,
      { ...each, ...KMS },
    ]),
  )('has all in its user data with %j', (settings) => {
    expect(outcomeOf(settings)).toEqual({ bundles: 0, hasRole: 'ramRole' in settings });
  });

  it.each(
    [oneCluster('rabbitmq'), oneCluster('rocketmq'), oneCluster('kafka')].flatMap((each) => [
      each,
      { ...each, ...KMS },
    ]),
  )('downloads its scripts from a bucket with %j', (settings) => {
    const { bundles, hasRole } = outcomeOf(settings);
    expect([bundles > 0, hasRole]).toEqual([true, true]);
  });

  it('has the same size estimate, however many tokens the process has created', () => {
    const noise = createHash('shake256', { outputLength: 40_000 }).update('noise').digest('hex');
    const tooLarge = (): string => {
      const stack = stackOf((scope) => {
        const platform = platformIn(scope, { rollOut: false });
        const cluster = new RabbitMqCluster(scope, 'mq', { platform, hosts: 1 });
        for (const name of noise.match(/.{200}/g) ?? []) cluster.addQueue(name);
      });
      try {
        return Testing.synth(stack, true);
      } catch (error) {
        return String(error);
      }
    };
    const before = tooLarge();
    for (let count = 0; count < 100_000; count++) Token.asString({});
    expect(before).toMatch(/bytes/);
    expect(tooLarge()).toBe(before);
  });
});
