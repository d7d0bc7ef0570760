import { VerificationFactory } from '../core/verification';
import { ZooKeeperEnsemble } from './ensemble';
import { ZooKeeperVersion } from './version';

/** Creates the temporary cluster into which `backup verify` restores. */
export const ZOOKEEPER_VERIFICATION: VerificationFactory = {
  classes: { cluster: ZooKeeperEnsemble.name, version: ZooKeeperVersion.name },
  create: (scope, id, props, series) =>
    new ZooKeeperEnsemble(scope, id, { ...props, version: ZooKeeperVersion.of(series) }),
};
