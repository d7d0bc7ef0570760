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
      { healthy: LIVING, faulty: { [servers(1, 'active')]: 0 } },
      { healthy: LIVING, faulty: { [servers(1, 'active')]: 0, [servers(2, 'backup')]: 0 } },
    ],
    FloatingAddressNotHeld: [
      { healthy: HELD, faulty: { [holds(1)]: undefined } },
      // Nothing is known of hosts that do not answer.
      { healthy: { [up(1)]: 0, [up(2)]: 0 }, faulty: { [up(2)]: 1 } },
    ],
    FloatingAddressHeldTwice: { healthy: HELD, faulty: { [holds(2)]: 1 } },
  },
};
