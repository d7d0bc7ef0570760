import { App, Fn, TerraformOutput, TerraformStack } from 'cdktf';
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { Images } from '../../lib/core/images';
import { Secret } from '../../lib/core/secret';
import { DockerPlatform } from '../../lib/docker/docker-platform';
import { RabbitMqCluster } from '../../lib/rabbitmq/cluster';
import { frugalImages } from './support/test-images';

/** Holds the settings that a test varies. */
export interface TlsClusterSettings {
  readonly prefix: string;
  readonly subnet: string;
  /** Whether clients have TLS only. */
  readonly tls: boolean;
  /** Folder of the certificates between nodes. @default the traffic is plain */
  readonly betweenNodes?: string | undefined;
  /** Plain port on each node's own address. @default 5672 on all addresses */
  readonly port?: number | undefined;
}

const { prefix, subnet, tls, betweenNodes, port } = JSON.parse(
  readFileSync('settings.json', 'utf8'),
) as TlsClusterSettings;
const app = new App();
const stack = new TerraformStack(app, 'local');
const platform = new DockerPlatform(stack, 'docker', {
  subnet,
  images: Images.onEngine({ rabbitmq: frugalImages().rabbitmq }),
  networkName: `${prefix}-network`,
});
const pairIn = (folder: string): { certificate: Secret; key: Secret; authority: string } => ({
  // Hidden from the synth, so that the nodes check it.
  certificate: Secret.of(Fn.file(resolve(folder, 'servers/mq/certificate.pem'))),
  key: Secret.fromFile(`${folder}/servers/mq/key.pem`),
  authority: readFileSync(`${folder}/authority/certificate.pem`, 'utf8'),
});
const between = betweenNodes === undefined ? {} : { betweenNodes: pairIn(betweenNodes) };
const cluster = new RabbitMqCluster(stack, 'mq', {
  platform,
  name: `${prefix}-rabbitmq`,
  readyTimeoutSeconds: 600,
  ...(tls ? { tls: { ...pairIn('clients'), plain: false, ...between } } : {}),
  settings: {
    'listeners.tcp.default': port === undefined ? undefined : (node) => `${node.address}:${port}`,
    'cluster_tags.secret': Secret.fromFile('odd-secret'),
  },
});
cluster.addQueue('orders');
cluster.addQueue('events', { type: 'stream' });
const password = cluster.administratorPassword.value;
new TerraformOutput(stack, 'password', { value: password, sensitive: true, staticId: true });
new TerraformOutput(stack, 'endpoints', { value: cluster.endpoints, staticId: true });
app.synth();
