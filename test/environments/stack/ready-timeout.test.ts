import { MONITORING } from '../../../lib/monitoring/product';
import { PROXY_READY_SECONDS } from '../../../lib/proxy/haproxy-pair-props';
import { groupAgents } from '../../../lib/rollout/stack/stack-agents';
import { EnvironmentStack, parseSettings } from '../../../lib/environments';
import { NETWORK } from '../../stacks/fewest-settings';
import { writeStack } from '../../written-stack';

const CLUSTER = { product: 'rabbitmq', hosts: 1, frontEnd: 'haproxy-keepalived' };

it.each([
  [4000, 4000, 4000],
  [20, PROXY_READY_SECONDS, MONITORING.readyTimeoutSeconds],
])(
  "a cluster's readyTimeoutSeconds %i gives its pair %i s and monitoring %i s",
  (own, ofPair, ofMonitoring) => {
    const clusters = { one: { ...CLUSTER, slot: 1 }, two: { ...CLUSTER, slot: 2, readyTimeoutSeconds: own } };
    const settings = parseSettings('prod.yaml', {
      ...NETWORK,
      registry: undefined,
      clusters,
      monitoring: {},
    });
    const agents = groupAgents(writeStack((app) => new EnvironmentStack(app, 'prod', settings)));
    const waits = agents.map(({ request: group }) => [group.name, group.readyTimeoutSeconds]);
    expect(Object.fromEntries(waits)).toMatchObject({
      'prod-two': own,
      'prod-two-proxy': ofPair,
      'prod-one-proxy': PROXY_READY_SECONDS,
      'prod-monitoring': ofMonitoring,
    });
  },
);
