import { App, Fn } from 'cdktf';
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { Images, RabbitMqCluster, Secret } from '../../../lib';
import { frugalImages } from '../support/test-images';
import { addOutputs, dockerStack, Place } from './stack';

/** Settings that a test varies. */
export interface TlsClusterSettings extends Place {
  /** Whether clients must use TLS. */
  readonly tls: boolean;
  /** Folder of the certificates for inter-node TLS. @default inter-node traffic is not encrypted */
  readonly betweenNodes?: string | undefined;
  /** Port of the plaintext listener, bound to each node's own address. @default 5672 on all addresses */
  readonly port?: number | undefined;
}

export function declare(app: App, { prefix, subnet, tls, betweenNodes, port }: TlsClusterSettings): void {
  const { stack, platform } = dockerStack(
    app,
    { prefix, subnet },
    Images.onEngine({ rabbitmq: frugalImages().rabbitmq }),
  );
  const pairIn = (folder: string): { certificate: Secret; key: Secret; authority: string } => ({
    // Not read at synth time, so that the nodes are the ones to check it.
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
  addOutputs(stack, { password: cluster.administratorPassword.value, endpoints: cluster.endpoints });
}
