import { ISecret } from '../core/model/secret';
import { ValkeyReplication } from '../valkey/index';
import { APP_NAME, IOutputs, outputLogins } from './logins';

/** Declares a user for all keys and the channels `app:*`. Outputs the logins and the sentinels. */
export function admitClients(outputs: IOutputs, replication: ValkeyReplication, password: ISecret): void {
  replication.addUser(APP_NAME, { password, channels: [`${APP_NAME}:*`] });
  outputs.output('sentinels', replication.sentinels.join(','));
  outputs.output('primary_name', replication.primaryName);
  outputLogins(outputs, replication, password);
}
