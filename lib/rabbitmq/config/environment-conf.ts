import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { TLS_PATHS } from './tls-conf';

export const ENVIRONMENT_CONF_PATH = '/etc/rabbitmq/rabbitmq-env.conf';

/** A shell reads the file, and splits the flags into words. */
const PLAIN_WORDS = /^[\w+\-:.,/=@]*$/;
const INTER_NODE_TLS = `-proto_dist inet_tls -ssl_dist_optfile ${TLS_PATHS.distribution}`;
/** Flags that would override what the cluster computes, each with the option to use instead. */
const COMPUTED_FLAGS: readonly (readonly [RegExp, string])[] = [
  [/^-setcookie$/, 'use innerPassword'],
  [/^-s?name$/, 'nodes are named after their hosts'],
  [/^-(?:proto_dist|ssl_dist_opt(?:file)?)$/, 'use tls'],
  [/^(?:net_ticktime|inet_dist_\w+)$/, 'use settings or advanced'],
];

/**
 * Renders `rabbitmq-env.conf`. Returns an empty string if it has nothing to set.
 * @param hasInterNodeTls makes the broker and its tools use TLS for inter-node connections
 * @throws ValidationError for flags that a shell would interpret, or that the cluster computes
 */
export function renderEnvironmentConf(
  subject: ErrorSubject,
  erlangFlags: string,
  hasInterNodeTls: boolean,
): string {
  const flags = erlangFlags.split(/\s+/).filter((word) => word !== '');
  for (const flag of flags) {
    // The word after a rejected flag may be a secret, so the message has only the flag.
    const way = PLAIN_WORDS.test(flag)
      ? COMPUTED_FLAGS.find(([names]) => names.test(flag))?.[1]
      : 'use only letters, digits and + - : . , / = @ _';
    if (way !== undefined)
      throw new ValidationError(subject, `erlangFlags must not have ${JSON.stringify(flag)}: ${way}`);
  }
  const ofServer = [...(hasInterNodeTls ? [INTER_NODE_TLS] : []), ...flags].join(' ');
  const ofTools = hasInterNodeTls ? `RABBITMQ_CTL_ERL_ARGS="${INTER_NODE_TLS}"\n` : '';
  return ofServer === '' ? '' : `SERVER_ADDITIONAL_ERL_ARGS="${ofServer}"\n${ofTools}`;
}
