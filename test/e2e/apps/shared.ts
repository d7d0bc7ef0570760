import { App, TerraformStack } from 'cdktf';
import { RabbitMqCluster, RabbitMqVersion, Secret } from '../../../lib';
import { engineImages } from '../../../scripts/engine-images';
import { dockerStack, Place } from './stack';

/** `local` runs the cluster, `billing` and `shipping` call `declareIn`, and `remote` uses the API. */
export type StackName = 'local' | 'billing' | 'shipping' | 'remote';

/** Settings that `shared.test.ts` passes to its app. */
export interface SharedSettings extends Place {
  /** The stacks that declare the queue `invoices`, its binding and its user. */
  readonly owners: readonly StackName[];
  /** The queues that the cluster's own stack declares with `declareIn`. @default it does not call that */
  readonly ownQueues?: readonly string[];
  /** The length limit of `invoices`, as an argument. @default none */
  readonly maxLength?: number | undefined;
}

export function declare(app: App, settings: SharedSettings): void {
  const { stack, platform } = dockerStack(app, settings);
  const version = RabbitMqVersion.of(engineImages().rabbitmqVersion);
  const cluster = new RabbitMqCluster(stack, `${settings.prefix}-mq`, { platform, hosts: 1, version });
  const stacks = {
    local: stack,
    billing: new TerraformStack(app, 'billing'),
    shipping: new TerraformStack(app, 'shipping'),
    remote: new TerraformStack(app, 'remote'),
  };
  const declarers: Record<
    StackName,
    Pick<RabbitMqCluster, 'addQueue' | 'addExchange' | 'addUser' | 'addPolicy'>
  > = {
    local: cluster,
    billing: cluster.declareIn(stacks.billing),
    shipping: cluster.declareIn(stacks.shipping),
    remote: RabbitMqCluster.fromAttributes(stacks.remote, 'shared', {
      nodes: cluster.nodes,
      version,
      management: { user: cluster.administratorName, password: cluster.administratorPassword },
    }),
  };
  for (const name of ['billing', 'shipping'] as const) cluster.declareIn(stacks[name]).addApplication(name);
  for (const name of settings.ownQueues ?? []) cluster.declareIn(stack).addQueue(name);
  for (const name of settings.owners) {
    const owner = declarers[name];
    const invoices = owner
      .addQueue('invoices', settings.maxLength === undefined ? {} : { maxLength: settings.maxLength })
      .bindTo(owner.addExchange('shop', { type: 'topic' }), '#');
    owner.addPolicy('bounded', { pattern: '^invoices$', definition: { 'max-length': 100 } });
    invoices.grantConsume(
      owner.addUser('clerk', { password: Secret.fromVariable(stacks[name], 'password') }),
    );
  }
}
