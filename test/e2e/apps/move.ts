import { App } from 'cdktf';
import { Move } from '../../../examples/move/move';
import { HaproxyListener, HaproxyPair, LinkEndpoint, RabbitMqVersion, Secret } from '../../../lib';
import { localImages } from '../../../stacks/images';
import { addOutputs, dockerStack, Place } from './stack';

/** Settings that `soak/releases/move.test.ts` passes to its app. */
export interface MoveSettings extends Place {
  /** The old cluster. Set only while its messages are being moved. */
  readonly old?: { readonly nodes: readonly string[]; readonly url: string } | undefined;
}

export function declare(app: App, { prefix, subnet, old }: MoveSettings): void {
  const { stack, platform } = dockerStack(app, { prefix, subnet }, localImages());
  const from = old && {
    nodes: old.nodes,
    version: RabbitMqVersion.V3_13,
    plugins: ['rabbitmq_federation'] as const,
    management: { url: old.url, user: 'admin', password: Secret.fromVariable(stack, 'old_password') },
  };
  const move = new Move(stack, 'move', {
    platform,
    name: `${prefix}-new`,
    hosts: 1,
    version: RabbitMqVersion.V4_3,
    readyTimeoutSeconds: 600,
    definitions: 'definitions.json',
    without: { users: ['guest'] },
    ...(from && { from }),
  });
  // Adding the first federation upstream restarts a cluster's nodes, so this one is declared in every step.
  move.cluster.addUpstream('shop', { endpoint: LinkEndpoint.local('shop') });
  move.cluster.addPolicy('unused', { pattern: '^unused$', definition: { 'federation-upstream': 'shop' } });
  if (move.old !== undefined) {
    // In addition to the example: proxies in front of the old cluster, and a federation link through them.
    const listeners = [HaproxyListener.amqp(move.old)];
    const pair = new HaproxyPair(stack, 'front', { platform, name: `${prefix}-front`, listeners });
    const own = '^federation: ';
    move.old.addUser('link', { permissions: [{ configure: own, write: own, read: `${own}|^news$` }] });
    move.cluster.addUpstream('old', {
      endpoint: LinkEndpoint.pair(pair, 'amqp', move.old, { user: 'link' }),
    });
    move.cluster.addPolicy('news', {
      pattern: '^news$',
      applyTo: 'exchanges',
      definition: { 'federation-upstream': 'old' },
    });
  }
  addOutputs(stack, { endpoint: move.cluster.endpoint });
}
