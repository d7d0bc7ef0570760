import { ErrorSubject } from '../../core/model/errors';
import { has } from '../../core/model/options/option-kinds';
import { assertOptions } from '../../core/model/options/options';
import { ISecret } from '../../core/model/secrets/secret';
import { OPTIONS } from '../options.generated';
import { assertSecretUrl, readCaSettings, ReceiverSettings } from './notify';

/** A service that notifies you when the requests of the monitoring host stop. */
export interface HeartbeatOptions {
  /** The full URL. It must be a secret, since anyone who has it can hide a failure. */
  readonly url: ISecret;
  /** CA certificates in PEM format to verify the server with. @default the public CAs */
  readonly authority?: string;
}

/** @throws ValidationError for a URL in plain text, an unknown option, or a CA that is not a certificate */
export function readHeartbeat(subject: ErrorSubject, given: ISecret | HeartbeatOptions): ReceiverSettings {
  if (!isOptions(given)) {
    assertSecretUrl(subject, 'heartbeat', given);
    return { url: given };
  }
  assertSecretUrl(subject, 'heartbeat.url', given.url);
  assertOptions(subject, given, OPTIONS.HeartbeatOptions, 'heartbeat');
  return { url: given.url, ...readCaSettings(subject, given, 'heartbeat.authority') };
}

function isOptions(given: ISecret | HeartbeatOptions): given is HeartbeatOptions {
  return has(given, 'url') || has(given, 'authority');
}
