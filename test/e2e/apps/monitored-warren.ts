import { App } from 'cdktf';
import { Warren } from '../../../lib';
import { CertificateFiles } from '../../../lib/certificates/certificate-folder';
import { MonitoredPlace, monitoredStack } from './monitored-stack';
import { unreadPair } from './stack';

export interface MonitoredWarren extends MonitoredPlace {
  /** The certificate of the warren. */
  readonly warren: CertificateFiles;
}

/**
 * Declares a warren whose metrics are hard to scrape: it has no default plugins, and uses TLS only, a
 * non-default port and path, and authentication.
 */
export function declare(app: App, settings: MonitoredWarren): void {
  const { stack, platform, watch } = monitoredStack(app, settings);
  const warren = new Warren(stack, 'mq', {
    ...{ platform, name: `${settings.prefix}-mq`, memoryMiB: 1024, readyTimeoutSeconds: 600 },
    store: 'moving',
    defaultPlugins: [],
    tls: { ...unreadPair(settings.warren), plain: false },
    settings: {
      'prometheus.ssl.port': 9419,
      'prometheus.path': '/figures',
      'prometheus.authentication.enabled': true,
    },
  });
  warren.addQueue('orders');
  watch([warren]);
}
