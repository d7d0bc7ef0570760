import { App, TerraformStack, Testing, Token } from 'cdktf';
import { createHash } from 'node:crypto';
import { GroupSpec } from '../../lib/core/model/host';
import { SCRIPTS_DIRECTORY } from '../../lib/core/model/service';
import { RabbitMqCluster } from '../../lib/rabbitmq/cluster';
import { ProdStack } from '../../stacks/prod';
import { parseSettings } from '../../lib/environments/settings';
import { FEWEST } from '../stacks/fewest-settings';
import { platformIn } from './ecs-fixture';
import { stackOf } from './synthesis';

/** Synthesises `stack`. Returns what new machines would lack, and whether the plan takes them. */
function outcome(stack: TerraformStack): { readonly lacking: readonly string[]; readonly planned: boolean } {
  const planned = !Testing.synth(stack, true).includes(' || false}');
  const said = stack.node.findAll().flatMap(({ node }) => node.metadata.map(({ data }) => String(data)));
  return { lacking: [...new Set(said.flatMap((text) => /(?<=would lack )[^,]+/.exec(text) ?? []))], planned };
}

/** Has a further script, which fills the user data by itself. */
function withLargeScript(name: string, isLeave: boolean): TerraformStack {
  const text = createHash('shake256', { outputLength: 30_000 }).update(name).digest('base64');
  class Cluster extends RabbitMqCluster {
    protected override groupSpec(): GroupSpec {
      const spec = super.groupSpec();
      const hosts = spec.hosts.map((host) => ({
        ...host,
        services: host.services.map((service) => ({
          ...service,
          scripts: [...service.scripts, { name, text }],
        })),
      }));
      return { ...spec, hosts, ...(isLeave ? { leaveCommand: [`${SCRIPTS_DIRECTORY}/${name}`] } : {}) };
    }
  }
  return stackOf(
    (stack) => new Cluster(stack, 'mq', { platform: platformIn(stack, { rollOut: false }), hosts: 1 }),
  );
}

describe('a machine without a roll-out', () => {
  const outcomeOf = (settings: object) =>
    outcome(
      new ProdStack(new App(), 'prod', parseSettings('test', { ...FEWEST, rollOut: false, ...settings })),
    );
  const KMS = { secrets: 'kms', ramRole: 'brokers' };

  it.each(
    [
      { architecture: 'quorum' },
      { architecture: 'zookeeper', frontEnd: 'none' },
      { architecture: 'valkey', frontEnd: 'haproxy-keepalived' },
    ].flatMap((each) => [each, { ...each, ...KMS }]),
  )('has all in its user data with %j', (settings) => {
    expect(outcomeOf(settings)).toEqual({ lacking: [], planned: true });
  });

  it.each([{}, KMS])(
    'serves RocketMQ, whose scripts take the room of the commands for people: %j',
    (more) => {
      expect(outcomeOf({ architecture: 'rocketmq', ...more })).toEqual({
        lacking: ['the commands ready and leave'],
        planned: true,
      });
    },
  );

  it('is estimated alike, however many tokens the process has made', () => {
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

  it('serves without the commands for people, where these take the room', () => {
    expect(outcome(withLargeScript('leave', true))).toEqual({
      lacking: ['the commands ready and leave'],
      planned: true,
    });
  });

  it('goes on if it exists, and is not made, where the scripts of its services take the room', () => {
    expect(outcome(withLargeScript('start', false))).toEqual({ lacking: ['its services'], planned: false });
  });
});
