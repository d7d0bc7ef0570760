import { App } from 'cdktf';
import { ZooKeeperEnsemble } from '../../../lib';
import { GroupSpec } from '../../../lib/core/model/host';
import { PATIENT } from '../zookeeper/deployed-ensemble';
import { frugalJava } from './frugal-java';
import { MonitoredPlace, monitoredStack } from './monitored-stack';
import { addOutputs } from './stack';

class FrugalEnsemble extends ZooKeeperEnsemble {
  protected override groupSpec(): GroupSpec {
    return frugalJava(super.groupSpec());
  }
}

/** Declares three members that begin a new log every 500 writes. A watched ensemble logs JSON. */
export function declare(app: App, settings: MonitoredPlace): void {
  const { stack, platform, watch } = monitoredStack(app, settings);
  const ensemble = new FrugalEnsemble(stack, 'zookeeper', {
    platform,
    name: `${settings.prefix}-zookeeper`,
    memoryMiB: 256,
    logFormat: settings.isWatched === false ? 'text' : 'json',
    readyTimeoutSeconds: 600,
    settings: { ...PATIENT, snapCount: 500, preAllocSize: 1024 },
  });
  const { password } = ensemble.addUser('app');
  addOutputs(stack, { connect_string: ensemble.connectString, app_password: password.value });
  watch([ensemble]);
}
