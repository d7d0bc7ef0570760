import { VerificationFactory } from '../core/verification';
import { RocketMqCluster } from './cluster';
import { RocketMqVersion } from './version';

/** Creates the temporary cluster into which `backup verify` restores. */
export const ROCKETMQ_VERIFICATION: VerificationFactory = {
  classes: { cluster: RocketMqCluster.name, version: RocketMqVersion.name },
  create: (scope, id, props, series) =>
    new RocketMqCluster(scope, id, { ...props, version: RocketMqVersion.of(series) }),
};
