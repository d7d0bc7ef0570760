import { HostStatus } from '../../../lib/rollout/agent/health/host-status';
import { decideState } from '../../../lib/rollout/operator/status/cluster-state';
import { statusText } from '../../../lib/rollout/status/status-text';
import { verdictOf } from '../../../lib/rollout/status/verdict';

const FINE: HostStatus = { host: 'mq-1', service: 'broker-a', configuration: '3f2a91bc', differing: [] };

it.each([
  ['restart', 'degraded', 1, 'npx cdktf-brokers restart prod mq-2'],
  ['change', 'healthy', 3, 'npx cdktf deploy prod'],
] as const)('status names the host whose %s was interrupted', (unfinished, state, code, command) => {
  const hosts = [
    FINE,
    ...['broker-a', 'broker-b'].map((service) => ({ ...FINE, host: 'mq-2', service, unfinished })),
  ];
  const groups = [{ name: 'mq', hosts, state: decideState(hosts, {}) }];
  expect(groups).toMatchObject([{ state }]);
  expect(verdictOf(groups, 'prod')).toEqual({ code, advice: [expect.stringContaining(command)] });
  for (const isVerbose of [false, true])
    expect(statusText(groups, { isVerbose })).toMatch(
      new RegExp(`mq-2.* healthy, ${unfinished} not finished`),
    );
});
