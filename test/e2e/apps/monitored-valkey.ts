import { App } from 'cdktf';
import { HaproxyPair, ValkeyReplication, ValkeyVersion } from '../../../lib';
import { PairFiles } from '../../../lib/certificates/pair-folder';
import { MonitoredPlace, monitoredStack } from './monitored-stack';
import { addOutputs, unreadPair } from './stack';

/** Settings of a replication behind a pair. It speaks TLS only, and has logs of JSON. */
export interface MonitoredValkey extends MonitoredPlace {
  readonly addresses: readonly string[];
  readonly floatingAddress: string;
  readonly pair: PairFiles;
  /** PEM. */
  readonly authority: string;
}

export function declare(app: App, settings: MonitoredValkey): void {
  const { prefix, addresses, floatingAddress, pair, authority } = settings;
  const { stack, platform, watch } = monitoredStack(app, settings);
  const own = { ...unreadPair(pair), authority };
  const valkey = new ValkeyReplication(stack, 'valkey', {
    platform,
    name: `${prefix}-valkey`,
    version: ValkeyVersion.V9_1,
    addresses,
    memoryMiB: 128,
    logFormat: 'json',
    // A busy machine must not cause a fail-over.
    downAfterMilliseconds: 5000,
    tls: { ...own, betweenNodes: own, plain: false },
  });
  const listeners = [valkey.primaryListener()];
  const front = new HaproxyPair(stack, 'front', {
    platform,
    name: `${prefix}-front`,
    floatingAddress,
    listeners,
  });
  addOutputs(stack, { administrator_password: valkey.administratorPassword.value });
  watch([valkey, front]);
}
