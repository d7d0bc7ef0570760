import { App } from 'cdktf';
import { HaproxyListener, HaproxyPair, Images } from '../../../lib';
import { dockerStack } from './stack';

/** Settings that `soak/products/proxy-hosts.test.ts` varies. */
export interface ProxyHostsSettings {
  readonly prefix: string;
  readonly image: string;
  readonly subnet: string;
  readonly server: { readonly address: string; readonly port: number };
  readonly hosts: number;
  readonly floatingAddress: string | false;
}

export function declare(app: App, settings: ProxyHostsSettings): void {
  const { prefix, image, subnet, server, hosts, floatingAddress } = settings;
  const { stack, platform } = dockerStack(
    app,
    { prefix, subnet },
    Images.onEngine({ proxy: image }),
    'brokers',
  );
  const target = { nodes: [{ name: 'echo', address: server.address }] };
  new HaproxyPair(stack, 'proxy', {
    platform,
    name: `${prefix}-proxy`,
    hosts,
    floatingAddress,
    readyTimeoutSeconds: 240,
    // Tolerate many missed adverts, so that the VIP does not move when the test machine is busy.
    ...(floatingAddress === false ? {} : { vrrp: { missedAdverts: 30 } }),
    listeners: [HaproxyListener.tcp(target, { name: 'echo', targetPort: server.port, maxConnections: 100 })],
  });
}
