/** Reads the AMQP URIs by which a link reaches its own brokers. */
import { unescape } from 'node:querystring';
import { DEFAULT_VHOST } from '../declarations/vhost';

/** Captures user, host and vhost. WHATWG's `URL` rejects a user without a host, which RabbitMQ takes. */
const OWN_URI =
  /^amqps?:\/\/(?:([^:@/]*)(?::[^@]*)?@)?(localhost|127\.0\.0\.1)?(?::\d+)?(?:\/([^?]*))?(?:\?|$)/;

export interface OwnUri {
  /** Undefined for a URI without a host, which connects inside the node. */
  readonly user: string | undefined;
  readonly vhost: string;
}

/** Reads a URI that names no host, or the broker's own. Returns nothing for other values. */
export function ownUri(uri: unknown): OwnUri | undefined {
  const found = typeof uri === 'string' ? OWN_URI.exec(uri) : null;
  if (found === null) return undefined;
  const [, user = 'guest', host, vhost = ''] = found;
  return {
    user: host === undefined ? undefined : unescape(user),
    vhost: vhost === '' ? DEFAULT_VHOST : unescape(vhost),
  };
}
