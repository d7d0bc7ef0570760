// A cluster with no option that concerns its messages. A test also compiles it against release 0.7.0.
import { App } from 'cdktf';
import { readFileSync } from 'node:fs';
import * as brokers from '../../../lib';
import { addOutputs, dockerStack, Place } from './stack';

/** Settings that the test passes to the program. */
export interface DefaultsSettings extends Place {
  /** @default the default series and its image */
  readonly release?: { readonly series: string; readonly image: string } | undefined;
  readonly options?: Pick<brokers.RabbitMqClusterProps, 'hosts' | 'settings'>;
  readonly policies?: Readonly<Record<string, brokers.PolicyOptions>>;
  /** Removes the queue `bounded` from the code. @default false */
  readonly withoutBounded?: boolean;
}

const SETTINGS = JSON.parse(readFileSync('settings.json', 'utf8')) as DefaultsSettings;
const { release } = SETTINGS;

const app = new App();
const images = release && brokers.Images.onEngine({ rabbitmq: release.image });
const { stack, platform } = dockerStack(app, SETTINGS, images);
const cluster = new brokers.RabbitMqCluster(stack, 'rabbitmq', {
  platform,
  name: `${SETTINGS.prefix}-it`,
  readyTimeoutSeconds: 600,
  ...(release && { version: brokers.RabbitMqVersion.of(release.series) }),
  ...SETTINGS.options,
});
cluster.addApplication('jobs');
cluster.addVhost('team');
cluster.addQueue('orders');
cluster.addQueue('limited', { deliveryLimit: 3 });
cluster.addQueue('billing').deadLetterTo(cluster.addQueue('failed'));
cluster.addQueue('wait', { messageTtlMilliseconds: 2000 }).deadLetterTo(cluster.addQueue('due'));
if (SETTINGS.withoutBounded !== true) cluster.addQueue('bounded', { maxLength: 5 });
cluster.addQueue('latest', { maxLength: 7, overflow: 'drop-head' });
cluster.addExchange('missing', { type: 'fanout' });
cluster.addQueue('outbox');
cluster.addShovel('outbox', { source: { queue: 'outbox' }, destination: { exchange: 'missing' } });
for (const [name, options] of Object.entries({ ...SETTINGS.policies })) cluster.addPolicy(name, options);
addOutputs(stack, {
  amqp_endpoint: cluster.endpoints.join(),
  administrator_name: cluster.administratorName,
  administrator_password: cluster.administratorPassword.value,
});
app.synth();
