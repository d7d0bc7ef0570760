import { App } from 'cdktf';
import { HaproxyListener, HaproxyPair, Images } from '../../../lib';
import { dockerStack } from './stack';

export interface FourListenersSettings {
  readonly prefix: string;
  readonly image: string;
  /** Of each listener. */
  readonly maxConnections: number;
}

/** A pair without brokers. Its listeners forward to each proxy's own health port. */
export function declare(app: App, { prefix, image, maxConnections }: FourListenersSettings): void {
  const { stack, platform } = dockerStack(
    app,
    { prefix, subnet: '172.27.141.0/24' },
    Images.onEngine({ proxy: image }),
  );
  const servers = [{ name: 'itself', address: '127.0.0.1', port: 8405 }];
  new HaproxyPair(stack, 'proxy', {
    platform,
    name: `${prefix}-proxy`,
    listeners: [5552, 5672, 15_674, 15_675].map((port) =>
      HaproxyListener.of({ name: `port-${port}`, mode: 'tcp', port, servers, maxConnections }),
    ),
  });
}
