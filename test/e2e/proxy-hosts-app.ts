import { App, TerraformStack } from 'cdktf';
import { readFileSync } from 'node:fs';
import { Images } from '../../lib/core/images';
import { DockerPlatform } from '../../lib/docker/docker-platform';
import { HaproxyListener } from '../../lib/proxy/haproxy-listener';
import { HaproxyPair } from '../../lib/proxy/haproxy-pair';

/** Holds the settings that `test/e2e/proxy-hosts.test.ts` varies. */
export interface ProxyHostsSettings {
  readonly prefix: string;
  readonly image: string;
  readonly subnet: string;
  readonly server: { readonly address: string; readonly port: number };
  readonly hosts: number;
  readonly floatingAddress: string | false;
}

const settings = JSON.parse(readFileSync('settings.json', 'utf8')) as ProxyHostsSettings;
const { prefix, image, subnet, server, hosts, floatingAddress } = settings;
const app = new App();
const stack = new TerraformStack(app, 'local');
const platform = new DockerPlatform(stack, 'docker', {
  subnet,
  images: Images.onEngine({ proxy: image }),
  networkName: `${prefix}-brokers`,
});
const target = { nodes: [{ name: 'echo', address: server.address }] };
new HaproxyPair(stack, 'proxy', {
  platform,
  name: `${prefix}-proxy`,
  hosts,
  floatingAddress,
  readyTimeoutSeconds: 240,
  // A holder that a busy machine keeps waiting keeps the address.
  ...(floatingAddress === false ? {} : { vrrp: { missedAdverts: 30 } }),
  listeners: [HaproxyListener.tcp(target, { name: 'echo', targetPort: server.port, maxConnections: 100 })],
});
app.synth();
