/** Two RabbitMQ clusters side by side: a plain one, and one with monitoring and backups. */
import { App, TerraformStack } from 'cdktf';
import { resolve } from 'node:path';
import { Backup, Secret, DockerPlatform, Monitoring, RabbitMqCluster } from '../lib';
import { PREFIX, SUBNET } from './names';

const app = new App();
const stack = new TerraformStack(app, 'local');
const platform = new DockerPlatform(stack, 'docker', {
  subnet: SUBNET,
  networkName: `${PREFIX}network`,
  removalPolicy: 'delete',
});
const cluster = (id: string): RabbitMqCluster => {
  const made = new RabbitMqCluster(stack, id, { platform, name: PREFIX + id });
  made.addQueue('orders');
  return made;
};
cluster('plain');
const watched = cluster('watched');
new Monitoring(stack, 'monitoring', { platform, name: `${PREFIX}monitoring` }).watch(watched);
const key = Secret.fromFile(__filename).derive('key');
new Backup(stack, 'backup', {
  of: [watched],
  to: Backup.folder(resolve('backups')),
  every: '1d',
  keep: 1,
  key,
});
app.synth();
