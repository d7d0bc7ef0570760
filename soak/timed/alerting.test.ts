// Tests the delivery of alerts from the real Alertmanager through the relay to mocks of all receivers.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { issueServerCertificate } from '../../lib/command/certificates/issue';
import { Notify } from '../../lib/monitoring/alerting/notify';
import { Alerting } from '../../lib/monitoring/alerting/relay-config';
import { eventually, must, run } from '../../scripts/command';
import { RobotKind, Robots } from '../../test/e2e/monitoring/robot';
import { AlertingHost } from '../monitoring/alerting-host';
import { MailServer } from '../monitoring/mail-server';

const NAME = 'e2e-alerting';
const KINDS = ['dingtalk', 'feishu', 'wecom', 'slack', 'webhook'] as const;
const LOGIN = { username: 'alerts@example.com', password: 'a "long" pass\\word' };
const HEARTBEAT = { alertname: 'Heartbeat', severity: 'none' };
const CAUSE = { severity: 'critical', role: 'cause' };

const folder = mkdtempSync(join(tmpdir(), 'brokers-alerting-'));
const host = new AlertingHost(NAME);
let robots: Robots;
let starttls: MailServer;
let implicit: MailServer;
let alerting: Alerting;
let mailTo: (server: MailServer, changes?: object) => Notify;

/** Lists the notifications that a receiver has accepted and that contain all of `words`. */
function told(kind: RobotKind | 'email', ...words: readonly string[]): readonly string[] {
  const all = kind === 'email' ? starttls.mails : robots.taken(kind);
  return all.map(({ text }) => text).filter((text) => words.every((word) => text.includes(word)));
}

/** Waits until each receiver has `count` notifications that contain `words`. */
async function allTold(count: number, seconds: number, ...words: readonly string[]): Promise<void> {
  await eventually(`${count} of ${words.join(', ')}`, seconds, () =>
    Promise.resolve(
      [...KINDS, 'email' as const].every((kind) => told(kind, ...words).length >= count) || undefined,
    ),
  );
}

beforeAll(async () => {
  const address = await host.connect('172.28.246.0/24');
  robots = await Robots.listen(address);
  const issued = issueServerCertificate({ folder, name: 'mail', hosts: [address] });
  const pair = { key: readFileSync(issued.key), cert: readFileSync(issued.certificate) };
  starttls = await MailServer.listen({ address, tls: 'starttls', pair, ...LOGIN });
  implicit = await MailServer.listen({ address, tls: 'implicit', pair, ...LOGIN });
  // A secret from a file ends with a line break.
  const at = (kind: RobotKind): { url: ReturnType<typeof host.secret> } => ({
    url: host.secret(`${robots.url(kind)}\n`),
  });
  const secret = host.secret(robots.secret);
  mailTo = (server, changes) =>
    Notify.email({
      ...{ host: address, port: server.port, tls: server === implicit ? 'implicit' : 'starttls' },
      ...{
        from: LOGIN.username,
        password: host.secret(LOGIN.password),
        to: ['a@example.com', 'b@example.com'],
      },
      authority: readFileSync(issued.authority.certificate, 'utf8'),
      ...changes,
    });
  const notify = [
    ...[Notify.dingTalk({ ...at('dingtalk'), secret }), Notify.feishu({ ...at('feishu'), secret })],
    ...[Notify.weCom(at('wecom')), Notify.slack(at('slack')), Notify.webhook(at('webhook'))],
    ...[mailTo(starttls), mailTo(implicit)],
  ];
  alerting = { notify, language: 'en', heartbeat: at('heartbeat'), stack: 'prod', dashboard: '' };
  await host.start(alerting);
  await host.fire([HEARTBEAT]);
});

afterAll(async () => {
  await host.remove();
  for (const server of [robots, starttls, implicit]) server.close();
  rmSync(folder, { recursive: true });
});

it('has a configuration that amtool accepts', async () => {
  const { code, output } = await host.tool('amtool', 'check-config', '/etc/monitoring/alertmanager.json');
  expect(output).toContain('3 inhibit rules');
  expect(code).toBe(0);
});

it('sends a test notification that every receiver accepts', async () => {
  const { code, output } = await host.tool('alerts', '--test');
  expect(output).toBe([...KINDS, 'email', 'email-2'].map((name) => `${name}: delivered\n`).join(''));
  expect(code).toBe(0);
  expect(told('feishu', 'Stack prod: test message')).toHaveLength(1);
  expect(implicit.mails.map(({ to }) => to)).toEqual([['a@example.com', 'b@example.com']]);
});

it('follows changed receivers without a restart, and gives the reason of each rejection', async () => {
  const [dingtalk, feishu] = [host.secret(robots.url('dingtalk')), host.secret(robots.url('feishu'))];
  starttls.unknown.add('c@example.com');
  robots.refusing.add('slack');
  const notify = [
    Notify.dingTalk({ url: dingtalk, secret: host.secret('SECanother') }),
    Notify.feishu({ url: feishu }),
    Notify.weCom({ url: host.secret(robots.url('webhook')) }),
    Notify.slack({ url: host.secret(robots.url('slack')) }),
    Notify.webhook({ url: host.secret(`http://127.0.0.1:1/${robots.token}`) }),
    mailTo(starttls, { password: host.secret('another password') }),
    mailTo(implicit, { authority: undefined }),
    mailTo(starttls, { to: ['a@example.com', 'c@example.com'] }),
  ];
  await host.change({ ...alerting, notify });
  const { code, output } = await host.tool('alerts', '--test');
  robots.refusing.clear();
  await host.change(alerting);
  expect(output.trim().split('\n')).toEqual([
    'dingtalk: FAILED: errcode 310000: sign not match',
    'feishu: FAILED: code 19021: sign not match',
    expect.stringMatching(/^wecom: FAILED: unexpected answer for this kind of bot/),
    'slack: FAILED: HTTP 404 no robot at ***',
    expect.stringMatching(/^webhook: FAILED: it cannot be reached: .*Connection refused/),
    'email: FAILED: SMTP 535 authentication failed',
    expect.stringMatching(/^email-2: FAILED: .*certificate verify failed/),
    'email-3: FAILED: SMTP rejected c@example.com: 550 no such user',
  ]);
  expect(code).toBe(1);
});

it('notifies once when a host dies, and once when it is back', async () => {
  await eventually('the first heartbeat', 90, () => Promise.resolve(robots.taken('heartbeat')[0]));
  const place = { cluster: 'orders', host: 'orders-2' };
  const down = { alertname: 'HostDown', ...place, ...CAUSE };
  const others = [
    ...['broker', 'exporter'].map((service) => ({ alertname: 'ServiceDown', ...place, service, ...CAUSE })),
    { alertname: 'MemoryLow', ...place, severity: 'warning' },
  ];
  const behind = { alertname: 'NoSpareCopy', cluster: 'orders', severity: 'warning', role: 'consequence' };
  const first = Date.now();
  await host.fire([...others, behind]);
  // The host's own metrics are scraped later than those of its service.
  await sleep(Math.max(0, first + 8000 - Date.now()));
  const fired = Date.now();
  await host.fire([down]);
  await allTold(1, 30, 'orders');
  expect(Date.now() - fired).toBeLessThan(17_000);
  await sleep(first + 40_000 - Date.now());
  const listed = (await host.tool('alerts')).output;
  expect(listed).toMatch(/^HostDown \(critical\): cluster orders, host orders-2, since .* UTC$/m);
  expect(listed).toMatch(/^MemoryLow \(inhibited by HostDown\)/m);

  // The replica is still missing when Alertmanager next evaluates the group.
  await host.end([down, ...others]);
  await sleep(first + 100_000 - Date.now());
  await host.end([behind]);
  const lines = ['HostDown of orders-2', 'Cluster: orders', 'Host: orders-2'].join('\n');
  for (const kind of [...KINDS, 'email' as const])
    expect(
      told(kind, 'orders').map((text) => text.replace(/\n+(Since:|From|Overview:) .*/g, '').trim()),
    ).toEqual([
      `[cdktf-brokers] Stack prod: CRITICAL orders is degraded\n\n[CRITICAL] ${lines}\n` +
        'Next: npx cdktf-brokers status prod\nhttps://wiki.example.com/alerts.md#section',
      `[cdktf-brokers] Stack prod: RESOLVED orders has recovered\n\n[RESOLVED] HostDown\nWas: ${lines}`,
    ]);
  expect(robots.taken('webhook').at(-1)?.body).toMatchObject({
    ...{ version: '4', status: 'resolved', stack: 'prod', commonLabels: down },
    alerts: [{ status: 'resolved', labels: down }],
  });
});

it('keeps quiet during a silence, and misses neither the end nor the return of a muted alert', async () => {
  const known = { alertname: 'ServiceDown', cluster: 'logs', host: 'logs-1', ...CAUSE };
  const rollOut = { alertname: 'RollOut', cluster: 'logs', severity: 'none' };
  const quiet = [{ alertname: 'ServiceDown', cluster: 'quiet-silenced', host: 'cache-1', ...CAUSE }];
  const silence = await host.tool('amtool', 'silence', 'add', 'cluster=quiet-silenced', '--comment=planned');
  expect(silence.code, silence.output).toBe(0);
  await host.fire([known]);
  await allTold(1, 30, '[CRITICAL]', 'logs-1');
  await host.fire([rollOut, ...quiet]);
  const muting = await host.tool('amtool', 'silence', 'add', 'cluster=logs', '--comment=planned');
  const listed = JSON.parse((await host.tool('alerts', '--json')).stdout) as { alerts: object[] };
  expect(listed.alerts).toEqual(
    expect.arrayContaining([
      expect.objectContaining({ state: 'silenced', silencedBy: [silence.stdout.trim()] }),
    ]),
  );
  await host.end([known]);
  await Promise.all([allTold(1, 30, '[RESOLVED]', 'logs-1'), sleep(35_000)]);
  await host.end([rollOut, ...quiet]);
  await host.tool('amtool', 'silence', 'expire', muting.stdout.trim());
  await host.fire([known]);
  await allTold(2, 45, '[CRITICAL]', 'logs-1');
  await host.end([known]);
  expect(robots.requests.filter(({ text }) => /quiet|RollOut|Heartbeat/.test(text))).toEqual([]);
});

it('tries again after a rejection, which it shows, and keeps 2,000 odd names within the limits', async () => {
  const odd =
    '@all <at user_id="all"></at> <!channel> <@me> [a](http://b) {{ .Status }} {0}\nNext: other 队列';
  const backlogs = Array.from({ length: 2000 }, (_, index) => ({
    ...{ alertname: 'Backlog', cluster: 'shop', severity: 'warning', queue: `${odd} ${index}` },
  }));
  await allTold(2, 30, '[RESOLVED]', 'logs-1');
  robots.refusing.add('dingtalk').add('heartbeat');
  await host.fire(backlogs);
  const refused = (): number =>
    robots.requests.filter(({ text, refusal }) => refusal && text.includes('shop')).length;
  await eventually('two refusals', 90, () => Promise.resolve(refused() >= 2 || undefined));
  const { code, output } = await host.tool('alerts');
  expect(output).toContain('dingtalk: FAILS: errcode 310000: no robot at ***?***&timestamp=');
  expect(output).not.toMatch(/^Next: other/m);
  expect(code).toBe(1);
  const metrics = await host.page('http://127.0.0.1:9095/metrics');
  expect(metrics).toContain('brokers_receiver_failing{receiver="dingtalk"} 1');
  expect(metrics).toContain('brokers_receiver_failing{receiver="feishu"} 0');

  robots.refusing.delete('dingtalk');
  await allTold(1, 70, 'shop');
  for (const kind of ['dingtalk', 'feishu', 'wecom', 'slack'] as const) {
    const [text, ...more] = told(kind, 'shop');
    expect(more).toEqual([]);
    expect(text).toMatch(
      /\{\{ \.Status \}\} \{0\} Next: other 队列 0\n[^]*\nAnd 19\d\d more: npx cdktf-brokers alerts prod$/,
    );
    expect(text).not.toMatch(/[<>]|@all/);
  }
  expect(robots.taken('webhook').at(-1)?.body['alerts']).toHaveLength(2000);
  expect(robots.requests.filter(({ refusal }) => /too fast|too long/.test(refusal ?? ''))).toEqual([]);
});

it('has called the heartbeat about once a minute', () => {
  const times = robots.requests.filter(({ kind }) => kind === 'heartbeat').map(({ at }) => at / 1000);
  const gaps = times.slice(1).map((time, index) => time - (times[index] ?? 0));
  expect(gaps.length).toBeGreaterThan(2);
  for (const gap of gaps) expect(Math.abs(gap - 60)).toBeLessThan(22);
});

it('repeats nothing after a restart, and takes no alert for over when the rules stop', async () => {
  const before = robots.taken('webhook').length;
  await must('docker', 'restart', `${NAME}-relay`, `${NAME}-alertmanager`);
  await sleep(80_000);
  expect((await host.tool('amtool', 'silence', 'query')).output).toContain('quiet-silenced');
  expect(robots.taken('webhook')).toHaveLength(before);

  await host.stopRules();
  const beats = robots.requests.filter(({ kind }) => kind === 'heartbeat').length;
  await sleep(65_000);
  expect(robots.taken('webhook')).toHaveLength(before);
  expect(robots.requests.filter(({ kind }) => kind === 'heartbeat')).toHaveLength(beats);
  expect((await host.tool('alerts')).output).toContain('No rules are evaluated');
});

it('has put no secret into a log, a metric, a listing or a process list', async () => {
  const texts = [
    await host.page('http://127.0.0.1:9095/metrics'),
    await host.page('http://127.0.0.1:9093/api/v2/status'),
    (await host.tool('alerts', '--json')).output,
  ];
  for (const name of [`${NAME}-relay`, `${NAME}-alertmanager`])
    texts.push(
      (await run('docker', ['logs', name])).output,
      await must('docker', 'top', name, '-wweo', 'pid,args'),
    );
  const all = texts.join('\n');
  expect(all).toContain('heartbeat did not accept a message: HTTP 404 no robot at ***');
  expect(all).not.toContain('Traceback');
  expect([robots.token, robots.secret, LOGIN.password].filter((secret) => all.includes(secret))).toEqual([]);
});
