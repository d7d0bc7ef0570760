import { App } from 'cdktf';
import { Images, LinkEndpoint, RabbitMqCluster, Secret } from '../../../lib';
import { CertificateFiles } from '../../../lib/command/certificates/certificate-folder';
import { frugalImages } from '../support/test-images';
import { addPlacedQueues } from './link-options';
import { addOutputs, dockerStack, Place } from './stack';

/** Settings that a test varies. */
export interface TlsClientsSettings extends Place {
  readonly authority: string;
  /** The server certificate. Its only name is `*.example.test`. */
  readonly shown: CertificateFiles;
  readonly clientAuthority: string;
  /** The client certificate of the links, and its CA. */
  readonly link: CertificateFiles & { readonly authority: string };
}

/** Declares two clusters: `far`, and `near`, which links to `far` and expects the PROXY protocol. */
export function declare(app: App, settings: TlsClientsSettings): void {
  const { prefix, authority, shown, clientAuthority, link } = settings;
  const { stack, platform } = dockerStack(
    app,
    settings,
    Images.onEngine({ rabbitmq: frugalImages().rabbitmq }),
  );
  const pair = { certificate: Secret.fromFile(shown.certificate), key: Secret.fromFile(shown.key) };
  const tls = { ...pair, authority, serverName: 'mq.example.test' };
  const common = { platform, memoryMiB: 1024, readyTimeoutSeconds: 600 };
  const far = new RabbitMqCluster(stack, `${prefix}-far`, {
    ...common,
    tls: { ...tls, clientAuthority: clientAuthority + link.authority, clientCertificates: 'required' },
  });
  const near = new RabbitMqCluster(stack, `${prefix}-near`, { ...common, tls });
  near.expectProxyProtocol();
  for (const each of [far, near]) each.addQueue('orders', { deliveryLimit: -1 });
  const user = far.addUser('app', { permissions: [{ configure: '.*', write: '.*', read: '.*' }] });
  far.addQueue('inbound', { deliveryLimit: -1 });
  addPlacedQueues(far);
  const clientCertificate = {
    certificate: Secret.fromFile(link.certificate),
    key: Secret.fromFile(link.key),
  };
  const endpoint = LinkEndpoint.cluster(far, { user: user.name, tls: { clientCertificate } });
  near.addStaticShovel('in', { source: { endpoint, queue: 'inbound' }, destination: { queue: 'orders' } });
  near.addShovel('out', { source: { queue: 'orders' }, destination: { endpoint, queue: 'orders' } });
  near.addUpstream('far', { endpoint });
  const definition = { 'federation-upstream': 'far' };
  near.addPolicy('federated', { pattern: '^amq.fanout$', applyTo: 'exchanges', definition });
  addOutputs(stack, { addresses: far.nodes.map(({ address }) => address), password: user.password.value });
}
