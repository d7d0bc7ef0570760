/** A RabbitMQ cluster on the servers listed in the CDKTF context. */
import { App, TerraformStack } from 'cdktf';
import { RabbitMqCluster, RabbitMqVersion, SshPlatform, SshPlatformProps } from '../lib';
import { localImages } from '../stacks/images';

const app = new App();
const stack = new TerraformStack(app, 'local');
const servers = app.node.getContext('servers') as SshPlatformProps;
const platform = new SshPlatform(stack, 'servers', { ...servers, images: localImages() });
new RabbitMqCluster(stack, 'mq', { platform, version: RabbitMqVersion.V4_3 });
app.synth();
