import { HaproxyListener, HaproxyPair } from '../../../lib';
import { RuleCases } from './rule-cases';

const FLOATING = '172.30.0.200';
const servers = (host: number, kind: string, proxy = 'amqp'): string =>
  `haproxy_backend_${kind}_servers{host="front-${host}",proxy="${proxy}"}`;
const holds = (host: number, address = FLOATING): string =>
  `node_network_address_info{host="front-${host}",address="${address}"}`;
const up = (host: number): string => `up{host="front-${host}"}`;
const LIVING = {
  ...{ [servers(1, 'active')]: 1, [servers(1, 'backup')]: 0 },
  ...{ [servers(2, 'active')]: 0, [servers(2, 'backup')]: 1 },
  ...{ [servers(1, 'active', 'broker-1')]: 0, [servers(1, 'backup', 'broker-1')]: 0 },
};
const HELD = { [up(1)]: 1, [up(2)]: 1, [holds(1)]: 1, [holds(2, '172.30.0.5')]: 1 };
const exporter = (host: number): string => `up{host="front-${host}",service="proxy"}`;
const sessions = (kind: string): string => `haproxy_frontend_${kind}_sessions{host="front-1",proxy="amqp"}`;
const LIMIT = { [sessions('limit')]: 100 };
const OUTAGE = 'brokers_alert_condition{cluster="mq",alert="TooFewServers",role="outage"}';
/** The cluster behind the listener has an alert of its own. */
const EXPLAINED = {
  'haproxy_server_status{host="front-1",proxy="amqp",server="mq-1"}': 0,
  'up{cluster="mq",host="mq-1"}': 0,
  [OUTAGE]: 1,
};

export const CASES: RuleCases = {
  declare: (stack, platform) => {
    const one = { mode: 'tcp', servers: [{ name: 'mq-1', address: '10.0.0.1', port: 5672 }] } as const;
    return new HaproxyPair(stack, 'front', {
      platform,
      floatingAddress: FLOATING,
      listeners: [
        HaproxyListener.of({ ...one, name: 'amqp', port: 5672 }),
        HaproxyListener.of({ ...one, name: 'broker-1', port: 9093, essential: false }),
      ],
    });
  },
  cases: {
    ListenerWithoutServer: [
      { healthy: { ...LIVING, [servers(1, 'active')]: 0 }, faulty: { [servers(2, 'backup')]: 0 } },
      {
        healthy: { ...EXPLAINED, [servers(1, 'active')]: 0, [servers(1, 'backup')]: 0 },
        faulty: { [OUTAGE]: undefined },
      },
    ],
    BackendClusterDown: {
      healthy: { ...EXPLAINED, [servers(1, 'active')]: 1, [servers(1, 'backup')]: 0 },
      faulty: { [servers(1, 'active')]: 0 },
    },
    ProxyWithoutServer: { healthy: LIVING, faulty: { [servers(1, 'active')]: 0 } },
    TooFewServers: { healthy: { [exporter(1)]: 1, [exporter(2)]: 0 }, faulty: { [exporter(1)]: 0 } },
    ConnectionsNearLimit: {
      healthy: { ...LIMIT, [sessions('current')]: 79 },
      faulty: { [sessions('current')]: 80 },
    },
    ConnectionLimitReached: {
      healthy: { ...LIMIT, [sessions('current')]: 99 },
      faulty: { [sessions('current')]: 100 },
    },
    FloatingAddressNotHeld: [
      { healthy: HELD, faulty: { [holds(1)]: undefined } },
      // Hosts that do not respond are in an unknown state, and do not fire this alert.
      { healthy: { [up(1)]: 0, [up(2)]: 0 }, faulty: { [up(2)]: 1 } },
    ],
    FloatingAddressHeldTwice: [
      { healthy: HELD, faulty: { [holds(2)]: 1 } },
      // The address moved while the scraper restarted, so the series ends without a staleness marker.
      { healthy: { ...HELD, [holds(2)]: '1x100' }, faulty: { [holds(2)]: 1 } },
    ],
  },
};
