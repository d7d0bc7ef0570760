import { ISecret } from '../core/model/secret';
import { HaproxyCheck } from '../proxy/config/haproxy-config';
import { PROBE_USER, Rules } from './user';

/** Nothing ever sets this key. */
const KEY = 'cdktf-brokers:probe';

/** Rules of the proxies' user. It can neither read nor change data. */
export const PROBE_RULES: Rules = { server: [`~${KEY}`, '+persist'], sentinel: [] };

/**
 * Describes how proxies find the server that takes writes. They send a write that changes nothing.
 * Asking for the role would also find a former primary, which claims it until a sentinel reaches it.
 */
export function primaryCheck(password: ISecret): HaproxyCheck {
  return {
    probe: {
      kind: 'steps',
      login: { user: PROBE_USER, password },
      steps: [
        // HAProxy waits for the expected text until the connection ends. RESP needs no quoting.
        {
          send: `*3\r\n$4\r\nAUTH\r\n$${PROBE_USER.length}\r\n{{user}}\r\n\${{passwordBytes}}\r\n{{password}}\r\nPERSIST ${KEY}\r\nQUIT\r\n`,
        },
        { expect: '+OK\r\n:0\r\n+OK' },
      ],
    },
    intervalSeconds: 0.5,
    changeIntervalSeconds: 0.25,
    rise: 2,
    fall: 3,
  };
}
