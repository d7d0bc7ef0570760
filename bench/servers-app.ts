/** A RabbitMQ cluster with the servers and the workload of the CDKTF context. */
import { App, TerraformOutput, TerraformStack } from 'cdktf';
import { Peer, RabbitMqCluster, RabbitMqVersion, SshPlatform, SshPlatformProps } from '../lib';
import { localImages } from '../stacks/images';
import { SERVERS_SUBNET } from './names';
import type { Workload } from './playbook/side';

const app = new App();
const stack = new TerraformStack(app, 'local');
const servers = app.node.getContext('servers') as SshPlatformProps;
const { users, queues, consumerTimeout } = app.node.getContext('workload') as Workload;
const cluster = new RabbitMqCluster(stack, 'mq', {
  platform: new SshPlatform(stack, 'servers', { ...servers, images: localImages() }),
  version: RabbitMqVersion.V4_3,
  settings: { consumer_timeout: consumerTimeout },
});
cluster.connections.allowDefaultPortFrom(Peer.ipv4(SERVERS_SUBNET));
const events = cluster.addExchange('events', { type: 'topic' });
for (const name of queues) cluster.addQueue(name).bindTo(events, name);
const permissions = [{ configure: '.*', write: '.*', read: '.*' }];
const [first] = users.map((name) => cluster.addUser(name, { permissions }));
new TerraformOutput(stack, 'password', { value: first?.password.value, sensitive: true });
app.synth();
