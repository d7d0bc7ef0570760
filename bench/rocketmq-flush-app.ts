/** The default RocketMQ cluster, except that `broker-b` acknowledges before it flushes. */
import { App, TerraformOutput, TerraformStack } from 'cdktf';
import { DockerPlatform, RocketMqCluster } from '../lib';
import { GroupSpec } from '../lib/core/model/hosts/host';
import { ServiceSpec } from '../lib/core/model/hosts/service';
import { localImages } from '../stacks/images';
import { PREFIX, SUBNET } from './names';

function skipFlush(service: ServiceSpec): ServiceSpec {
  if (service.name !== 'broker-b') return service;
  const files = service.files.map((file) => ({
    ...file,
    text: file.text.replace('=SYNC_FLUSH', '=ASYNC_FLUSH'),
  }));
  return { ...service, files };
}

class HalfFlushed extends RocketMqCluster {
  protected override groupSpec(): GroupSpec {
    const group = super.groupSpec();
    return {
      ...group,
      hosts: group.hosts.map((host) => ({ ...host, services: host.services.map(skipFlush) })),
    };
  }
}

const app = new App();
const stack = new TerraformStack(app, 'local');
const platform = new DockerPlatform(stack, 'docker', {
  subnet: SUBNET,
  networkName: `${PREFIX}network`,
  images: localImages(),
});
const cluster = new HalfFlushed(stack, 'rocketmq', { platform, name: `${PREFIX}rocketmq` });
const outputs = {
  endpoint: cluster.nameServers.join(';'),
  user: cluster.administratorName,
  password: cluster.administratorPassword.value,
};
for (const [name, value] of Object.entries(outputs))
  new TerraformOutput(stack, name, { value, sensitive: true, staticId: true });
app.synth();
