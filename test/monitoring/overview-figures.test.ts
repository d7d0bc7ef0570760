import * as brokers from '../../lib';
import { OVERVIEW } from '../../lib/monitoring/paths';
import { agentService } from '../docker/agent-view';
import { resourcesOf, stack } from '../docker/fixture';
import { AUTHORIZATION, RunningRelay, Situation, startRelay } from './overview-stand-in';

const BUSY = {
  figures: { incoming: 1250.4, outgoing: 7.26, backlog: 98_765, consumers: 0 },
  holders: ['front-2'],
};
const OUTAGE = { alertname: 'MemoryAlarm', cluster: 'orders', severity: 'critical', role: 'outage' };
const FIGURES = '1,250/s|7.3/s|98,765|0';
const NO_DATA = 'No data|No data|No data|No data';
const VIP = '172.29.0.200';

let relay: RunningRelay;
beforeAll(async () => {
  const scope = stack();
  const platform = new brokers.DockerPlatform(scope, 'docker', { subnet: '172.29.0.0/24' });
  const orders = new brokers.RabbitMqCluster(scope, 'orders', { platform });
  new brokers.Monitoring(scope, 'monitoring', { platform }).watch(
    orders,
    new brokers.KafkaCluster(scope, 'events', { platform }),
    new brokers.ValkeyReplication(scope, 'cache', { platform }),
    new brokers.HaproxyPair(scope, 'front', {
      platform,
      listeners: orders.listeners(),
      floatingAddress: VIP,
    }),
  );
  relay = await startRelay(agentService(resourcesOf(scope), 'monitoring-1', 'relay'));
});
afterAll(() => {
  relay.stop();
});

it.each<[string, string, Situation, string]>([
  ['orders', 'with traffic', {}, `Healthy|${FIGURES}|front-2|${VIP}`],
  ['events', 'with traffic', {}, 'Healthy|1,250/s|Not measured|98,765|Not measured|No VIP'],
  ['cache', 'with traffic', {}, 'Healthy|Not measured|No VIP'],
  ['front', 'with traffic', {}, `Healthy|Not measured|front-2|${VIP}`],
  [
    'orders',
    'with few figures',
    { figures: { incoming: 0.02, outgoing: 0 } },
    '&lt;0.1/s|0/s|No data|No data',
  ],
  ['orders', 'whose query fails', { figures: null }, `Healthy|${NO_DATA}|No data|${VIP}`],
  ['orders', 'with old data', { scrapeAge: 50 }, `Unknown|${NO_DATA}|No data|${VIP}`],
  ['orders', 'in an alarm', { alerts: [OUTAGE] }, `Out of service|${FIGURES}|front-2`],
  ['orders', 'without its hosts', { alerts: [OUTAGE], hosts: { 'orders-1': -1 } }, `${NO_DATA}|front-2`],
  ['front', 'without a holder', { holders: [] }, `Not held|${VIP}`],
  ['front', 'with two holders', { holders: ['front-1', 'front-2'] }, `front-1, front-2|${VIP}`],
  ['front', 'with a silent proxy', { holders: [], hosts: { 'front-1': -1 } }, `No data|${VIP}`],
])('has a row for %s %s', async (cluster, _, situation, cells) => {
  relay.simulate({ ...BUSY, ...situation });
  const page = await fetch(`${relay.url}/proxied${OVERVIEW}`, { headers: { authorization: AUTHORIZATION } });
  const [row] = new RegExp(`<a href="#cluster-${cluster}">.*?</tr>`).exec(await page.text()) ?? [];
  expect(row?.replace(/( ?<.*?>)+/g, '|')).toContain(`|${cells}|`);
});
