import { VerificationFactory } from '../core/verification';
import { KafkaCluster } from './cluster';
import { KafkaVersion } from './version';

/** Creates the temporary cluster into which `backup verify` restores. */
export const KAFKA_VERIFICATION: VerificationFactory = {
  classes: { cluster: KafkaCluster.name, version: KafkaVersion.name },
  create: (scope, id, props, series) =>
    new KafkaCluster(scope, id, { ...props, version: KafkaVersion.of(series) }),
};
