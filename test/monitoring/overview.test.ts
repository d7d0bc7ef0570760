import { DockerPlatform, Monitoring, ValkeyReplication } from '../../lib';
import { OVERVIEW } from '../../lib/monitoring/paths';
import { agentService } from '../docker/agent-view';
import { resourcesOf, stack } from '../docker/fixture';
import { AUTHORIZATION, RunningRelay, Situation, startRelay } from './overview-stand-in';

const WARNING = { alertname: 'Backlog', cluster: 'jobs', severity: 'warning', next: 'list' };
const CRITICAL = { cluster: 'jobs', severity: 'critical', next: 'status' };
const DOWN = { ...CRITICAL, alertname: 'HostDown', role: 'cause', host: 'jobs-1' };
const OUTAGE = { ...CRITICAL, alertname: 'NoPrimary', role: 'outage' };
const PLANNED = { alertname: 'RollOut', cluster: 'jobs', severity: 'none', host: 'jobs-1' };
const DEAD = { 'jobs-1': -1 };

let relay: RunningRelay;
beforeAll(async () => {
  const scope = stack();
  const platform = new DockerPlatform(scope, 'docker', { subnet: '172.29.0.0/24' });
  const clusters = ['cache', 'jobs'].map((id) => new ValkeyReplication(scope, id, { platform }));
  new Monitoring(scope, 'monitoring', { platform }).watch(...clusters);
  relay = await startRelay(agentService(resourcesOf(scope), 'monitoring-1', 'relay'));
});
afterAll(() => {
  relay.stop();
});

function request(situation: Situation, path = OVERVIEW, method = 'GET'): Promise<Response> {
  relay.simulate(situation);
  return fetch(`${relay.url}/proxied${path}`, { method, headers: { authorization: AUTHORIZATION } });
}

/** Lists the text of each `element` of the page, with `|` in place of tags. */
async function read(situation: Situation, element: string): Promise<string[]> {
  const html = await (await request(situation)).text();
  return [...html.matchAll(new RegExp(`<${element}\\b.*?</${element}>`, 'g'))].map(([found]) =>
    found.replace(/(<.*?> ?)+/g, '|').slice(1, -1),
  );
}

describe('the overview', () => {
  it.each<[string, Situation, string, string]>([
    ['nothing', {}, 'Healthy', 'Up|128 MiB|12%'],
    ['a warning', { alerts: [WARNING] }, 'Healthy', 'Up'],
    ['a dead host', { alerts: [DOWN], hosts: DEAD }, 'Degraded', 'No answer|—|—'],
    ['a dead service', { alerts: [DOWN], hosts: { 'jobs-1': 0 } }, 'Degraded', 'Service down'],
    ['a host that has just returned', { alerts: [DOWN] }, 'Degraded', 'Has alerts'],
    ['a dead host before its alert', { hosts: DEAD }, 'Unknown', 'No answer'],
    ['a planned stop', { alerts: [PLANNED], hosts: DEAD }, 'Healthy', 'Planned stop'],
    ['the repair of a dead host', { alerts: [PLANNED, DOWN], hosts: DEAD }, 'Degraded', 'No answer'],
    ['a host without data', { hosts: { 'jobs-1': NaN } }, 'Unknown', 'No data'],
    ['a rule that fails', { ruleError: 'jobs' }, 'Unknown', 'Up'],
    ["another cluster's rule that fails", { ruleError: 'cache' }, 'Healthy', 'Up'],
    ['a silenced outage', { alerts: [{ ...OUTAGE, silence: '1' }] }, 'Out of service', 'Up'],
    ['an outage and old data', { alerts: [OUTAGE], scrapeAge: 50 }, 'Out of service', 'No data'],
    ['a dead host and old data', { alerts: [DOWN], scrapeAge: 50 }, 'Unknown', 'No data'],
  ])('shows the states for %s', async (_, situation, cluster, host) => {
    const section = (await read(situation, 'section')).find((each) => each.startsWith('jobs|'));
    expect(section).toContain(`jobs|valkey|${cluster}|`);
    expect(section?.replace(/\|172[.\d]+/g, '')).toContain(`|jobs-1|${host}|`);
    expect(section).not.toContain('RollOut');
  });

  it.each<[Situation, string]>([
    [{ failing: '/api/v1/query' }, 'VictoriaMetrics does not answer'],
    [{ failing: '/api/v1/rules' }, 'vmalert does not answer'],
    [{ failing: '/api/v2/alerts' }, 'Alertmanager does not answer'],
    [{ heartbeatAge: 70 }, 'No alerts arrive'],
    [{ uptime: 5 }, 'has just started'],
    [{ scrapeAge: 50 }, 'not being collected'],
    [{ scrapeAge: NaN }, 'not being collected'],
    [{ ruleAge: 50 }, 'not being evaluated'],
  ])('is stale, and calls nothing healthy, with %j', async (situation, reason) => {
    const [page] = await read(situation, 'main');
    expect(page).toContain('This data is stale');
    expect(page).toContain(reason);
    expect(page).not.toMatch(/healthy/i);
  });

  it('begins with the worst cluster, in either language', async () => {
    const alerts = [{ ...DOWN, cluster: 'monitoring' }, OUTAGE];
    expect(await read({ alerts }, 'h1')).toEqual(['jobs is out of service']);
    expect(await read({ alerts }, 'h2')).toEqual(['jobs', 'monitoring', 'cache']);
    const [rows] = await read({ alerts, language: 'zh' }, 'tbody');
    expect(rows).toMatch(/^jobs\|服务不可用\|.*\|monitoring\|已降级\|.*\|cache\|正常/);
  });

  it.each([
    ['none', [OUTAGE], 'jobs is out of service'],
    ['none', [OUTAGE, { ...DOWN, cluster: 'cache', host: 'cache-1' }], 'jobs is out of service'],
    ['none', [], 'cache is out of service'],
    ['critical', [OUTAGE], '2 clusters are out of service'],
  ])('counts an outage with the severity %s beside %j', async (severity, others, headline) => {
    const alerts = [{ ...OUTAGE, cluster: 'cache', severity }, ...others];
    expect(await read({ alerts }, 'h1')).toEqual([headline]);
  });

  it("shows each name's advice once as text, also beyond the alerts that fit", async () => {
    const many = Array.from({ length: 12 }, () => ({ ...WARNING, advice: 'Run `a <b>`.\nThen wait.' }));
    const alerts = [...many, { ...WARNING, alertname: 'Disk', advice: 'Use another.' }];
    expect((await (await request({ alerts })).text()).match(/(?<=<p class="advice">).*?(?=<\/p>)/g)).toEqual([
      'Run <kbd>a &lt;b&gt;</kbd>.',
      'Then wait.',
      'Use another.',
    ]);
  });

  it('shows an outage that is not sent after the one that causes it', async () => {
    const alerts = [{ ...OUTAGE, cluster: 'cache', severity: 'none' }, OUTAGE];
    expect((await read({ alerts }, 'section'))[1]).toContain(
      'cache|valkey|Out of service|NoPrimary|Critical',
    );
  });

  it('lists the outage first and each command once, and counts the alerts that do not fit', async () => {
    const alerts = [...Array.from({ length: 30 }, () => WARNING), DOWN, OUTAGE];
    const [section] = await read({ alerts }, 'section');
    expect(section).toMatch(
      /service\|NoPrimary\|Critical\|· NoPrimary · for 5 min\|HostDown.*\|status\|Copy\|Backlog/,
    );
    expect(section).toContain(
      '|list|Copy|And 22 more:|npx cdktf-brokers alerts stack --monitoring monitoring|',
    );
  });

  it.each([
    [7500, '2 h 5 min ago'],
    [300_000, '3 days ago'],
    [Infinity, 'none found'],
    [NaN, 'not reported'],
  ])('shows a backup that is %d s old', async (backupAge, text) => {
    expect((await read({ backupAge }, 'footer'))[0]).toContain(`Last backup: ${text}`);
  });

  it('keeps names as text, and allows no other site', async () => {
    const name = `<i a="'">&{0}\u202e\n`;
    const alerts = [`https://a/${name}`, 'javascript:a'].map((manual) => ({
      ...WARNING,
      alertname: name,
      summary: name,
      next: name,
      manual,
    }));
    const response = await request({ alerts });
    const html = await response.text();
    expect(html).toContain('<code>&lt;i a=&quot;&#x27;&quot;&gt;&amp;{0}  </code>');
    expect(html).not.toMatch(/<i |javascript:/);
    expect(response.headers.get('content-security-policy')).toMatch(/^default-src 'none'; /);
  });

  it('has only relative links, so it works under a path prefix', async () => {
    const html = await (await request({}, `${OVERVIEW}/?from=chat`)).text();
    expect(new Set(html.match(/(?<=(?:href|src)=")[^"?-]*/g))).toEqual(
      new Set(['data:,', '#cluster', '../vmui/#/dashboards', '../vmui/#/']),
    );
  });
});

describe('another proxied request', () => {
  it.each([
    ['GET', '/vmalert/groups?search=a%20b'],
    ['POST', '/alerts'],
  ])('%s %s reaches vmalert, and not the API of the relay', async (method, url) => {
    const response = await request({}, url, method);
    expect(response.headers.get('content-type')).toBe('application/json');
    expect(await response.json()).toEqual({ method, url });
  });

  it('fails while vmalert is down', async () => {
    expect((await request({ failing: '/rules' }, '/rules')).status).toBe(502);
  });
});
