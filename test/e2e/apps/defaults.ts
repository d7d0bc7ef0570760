// RabbitMQ on Docker with no option but those that keep tests apart. It is self-contained, so that a test
// can compile it against an earlier release.
import { DockerProvider } from '@cdktf/provider-docker/lib/provider';
import { App, TerraformOutput, TerraformStack } from 'cdktf';
import { readFileSync } from 'node:fs';
import { DockerPlatform, Images, RabbitMqCluster } from '../../../lib';

/** Settings that the test passes to the program. */
export interface DefaultsSettings {
  readonly prefix: string;
  readonly subnet: string;
  readonly image: string;
  /** The number of hosts of each cluster, by the suffix of its name. The outputs are those of the first. */
  readonly clusters: Readonly<Record<string, number>>;
  /** That option, by the suffix of a cluster's name. @default none has it */
  readonly memoryMiB?: Readonly<Record<string, number>>;
  /** Further options of the platform, or `none` for a stack without any construct of this library. */
  readonly platform: object | 'none';
}

const settings = JSON.parse(readFileSync('settings.json', 'utf8')) as DefaultsSettings;
const { prefix, subnet } = settings;
const app = new App();
const stack = new TerraformStack(app, 'local');
if (settings.platform === 'none') {
  new DockerProvider(stack, 'docker');
  stack.addOverride('terraform.required_providers.docker.version', '>= 4.1.0');
} else {
  const images = Images.onEngine({ rabbitmq: settings.image });
  const options = { subnet, images, networkName: `${prefix}-network`, ...settings.platform };
  const platform = new DockerPlatform(stack, 'docker', options);
  const [first] = Object.entries(settings.clusters).map(([name, hosts]) => {
    const memoryMiB = settings.memoryMiB?.[name];
    const props = {
      platform,
      name: `${prefix}-${name}`,
      hosts,
      ...(memoryMiB !== undefined && { memoryMiB }),
    };
    const cluster = new RabbitMqCluster(stack, name, props);
    cluster.addQueue('orders');
    return cluster;
  });
  const outputs = first && {
    amqp_endpoint: `${first.nodes[0]?.address}:5672`,
    administrator_name: first.administratorName,
    administrator_password: first.administratorPassword.value,
  };
  for (const [name, value] of Object.entries(outputs ?? {}))
    new TerraformOutput(stack, name, { value, sensitive: true, staticId: true });
}
app.synth();
