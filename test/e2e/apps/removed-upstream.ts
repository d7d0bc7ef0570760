import { App } from 'cdktf';
import { LinkEndpoint, RabbitMqCluster } from '../../../lib';
import { addOutputs, dockerStack, Place } from './stack';

/** Settings of an exchange that is federated to another vhost or cluster. The clusters have no options. */
export interface RemovedUpstreamSettings extends Place {
  readonly downstream: 'vhost' | 'cluster';
  readonly isLinked: boolean;
}

export function declare(app: App, settings: RemovedUpstreamSettings): void {
  const { stack, platform } = dockerStack(app, settings);
  const addCluster = (id: string): RabbitMqCluster =>
    new RabbitMqCluster(stack, `${settings.prefix}-${id}`, { platform, hosts: 1 });
  const up = addCluster('up');
  const down = settings.downstream === 'cluster' ? addCluster('down') : up;
  up.addQueue('local').bindTo(up.addExchange('events', { type: 'topic' }), '#');
  const far = down.addVhost('far');
  far.addQueue('copies').bindTo(far.addExchange('events', { type: 'topic' }), '#');
  if (settings.isLinked) {
    if (down !== up) up.addUser('link', { permissions: [{ configure: '.*', write: '.*', read: '.*' }] });
    const endpoint = down === up ? LinkEndpoint.local('/') : LinkEndpoint.cluster(up, { user: 'link' });
    down.addUpstream('up', { vhost: 'far', endpoint });
    const definition = { 'federation-upstream': 'up' };
    far.addPolicy('federated', { pattern: '^events$', applyTo: 'exchanges', definition });
  }
  addOutputs(stack, {
    amqp_endpoint: up.endpoint,
    management_urls: up.managementUrls,
    administrator_name: up.administratorName,
    administrator_password: up.administratorPassword.value,
  });
}
