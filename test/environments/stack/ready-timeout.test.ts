import { MONITORING } from '../../../lib/monitoring/product';
import { PROXY_READY_SECONDS } from '../../../lib/proxy/haproxy-pair-props';
import { EnvironmentStack, parseSettings } from '../../../lib/environments';
import { groupAgents } from '../../../lib/rollout/stack/stack-agents';
import { writeStack } from '../../written-stack';

const SERVERS = { machines: ['10.0.0.11', '10.0.0.12', '10.0.0.13'], clients: ['10.0.0.0/16'] };
const frontEnd = 'haproxy-keepalived';

it.each([
  [4000, 4000, 4000],
  [20, PROXY_READY_SECONDS, MONITORING.readyTimeoutSeconds],
])(
  "a cluster's readyTimeoutSeconds %i gives its pair %i s and monitoring %i s",
  (own, ofPair, ofMonitoring) => {
    const clusters = {
      one: { product: 'valkey', frontEnd },
      two: { product: 'rabbitmq', frontEnd, readyTimeoutSeconds: own },
    };
    const settings = parseSettings('prod.yaml', { ...SERVERS, clusters, monitoring: {} });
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
