import { VerificationFactory } from '../core/verification';
import { ValkeyReplication } from './replication';
import { ValkeyVersion } from './version';

/** Creates the temporary cluster into which `backup verify` restores. */
export const VALKEY_VERIFICATION: VerificationFactory = {
  classes: { cluster: ValkeyReplication.name, version: ValkeyVersion.name },
  create: (scope, id, props, series) =>
    new ValkeyReplication(scope, id, { ...props, version: ValkeyVersion.of(series) }),
};
