import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { issueServerCertificate } from '../../lib/certificates/issue';
import { eventually, must, run } from '../../scripts/command';
import { ROOT } from '../../scripts/load';
import { MonitoredHosts } from '../../test/e2e/apps/monitored-hosts';
import { expectNoLoss, SteadyTraffic } from '../../test/e2e/support/steady-traffic';
import { RobotMessage, Robots } from '../../test/e2e/monitoring/robot';
import { startsDuring } from '../../test/e2e/support/containers';
import { Deployment } from '../../test/e2e/support/deployment';
import { MonitoringHost } from '../../test/e2e/monitoring/monitoring-host';

const PREFIX = 'e2e-watch';
const MINUTE = 60_000;
const stack = new Deployment<MonitoredHosts>(
  { prefix: PREFIX, subnet: '172.26.201.0/24', isWatched: false },
  'monitored-hosts',
);
const monitoring = new MonitoringHost(stack);
let robots: Robots;

const told = (): readonly RobotMessage[] => robots.taken('dingtalk');
const brokers = (...words: readonly string[]) =>
  run(process.execPath, [join(ROOT, 'dist/lib/command/main.js'), ...words], { cwd: stack.directory });

/** Waits for a message after the first `count` that matches `pattern`. */
function message(count: number, pattern: RegExp, seconds = 240): Promise<RobotMessage> {
  return eventually(`a message with ${String(pattern)}`, seconds, () =>
    Promise.resolve(
      told()
        .slice(count)
        .find(({ text }) => pattern.test(text)),
    ),
  );
}

beforeAll(async () => {
  await stack.mustApply();
  robots = await Robots.listen('172.26.201.1');
  stack.environment = {
    TF_VAR_dingtalk_url: robots.url('dingtalk'),
    TF_VAR_dingtalk_secret: robots.secret,
    TF_VAR_wecom_url: robots.url('wecom'),
    TF_VAR_heartbeat_url: robots.url('heartbeat'),
  };
});

afterAll(async () => {
  console.log(
    told()
      .map(({ text }) => text)
      .join('\n\n'),
  );
  robots.close();
  await stack.remove();
});

describe('a Monitoring', () => {
  it('comes to a running cluster by one roll, which loses nothing', async () => {
    const traffic = new SteadyTraffic(await stack.outputs(), 'incoming');
    const servers = ['front-1', 'front-2', 'orders-1', 'orders-2', 'orders-3'].map(
      (host) => `${PREFIX}-${host}`,
    );
    expect(await startsDuring(servers, () => stack.outputOf({ isWatched: true }))).toEqual(servers);
    await expectNoLoss('watch', traffic);
    expect((await stack.plan()).output).toContain('No changes');
  });

  it('shows its pages only with the credentials that `connect` prints', async () => {
    const { url, password } = await monitoring.access();
    for (const path of ['/vmui/', '/api/v1/query?query=up', '/vmalert/api/v1/alerts', '/config', '/metrics'])
      expect((await fetch(new URL(path, url))).status, path).toBe(401);
    const { output } = await brokers('connect', `${PREFIX}-monitoring`, '--user', 'administrator');
    expect(output).toContain(url);
    expect(output).toContain(password);
  });

  it(
    'sends nothing in ten healthy minutes with a rolled deploy and a restart, but its heartbeat',
    async () => {
      const end = Date.now() + 10 * MINUTE;
      const traffic = new SteadyTraffic(await stack.outputs(), 'incoming');
      await monitoring.calm();
      for (const group of ['orders', 'front', 'monitoring'])
        await monitoring.expectDashboard(`${PREFIX}-${group}`);
      await monitoring.awake();
      await stack.outputOf({ memoryMiB: 1100 });
      expect(await brokers('restart', `${PREFIX}-front`)).toMatchObject({ code: 0 });
      await expectNoLoss('a rolled deploy', traffic);
      await monitoring.awake();
      await setTimeout(Math.max(MINUTE, end - Date.now()));
      expect(told()).toEqual([]);
      expect(robots.taken('heartbeat').length).toBeGreaterThan(5);
    },
    30 * MINUTE,
  );

  it('reports a killed broker within a minute, and its return', async () => {
    const [count, killed] = [told().length, Date.now()];
    await must('docker', 'kill', `${PREFIX}-orders-2`);
    const { at, text } = await message(count, /#servicedown/);
    console.log(`from the kill to the robot: ${(at - killed) / 1000} s`);
    expect(at - killed).toBeLessThanOrEqual(MINUTE);
    expect(text).toContain(`${PREFIX}-orders-2 is down`);
    expect(text).toContain('Next: npx cdktf-brokers status local');
    expect((await brokers('alerts')).output).toContain('ServiceDown');
    await must('docker', 'start', `${PREFIX}-orders-2`);
    await message(count + 1, /RESOLVED\] ServiceDown/);
  });

  it('sends one message for a dead host, whatever follows from it', async () => {
    await monitoring.calm();
    const count = told().length;
    const containers = ['.network', '', '-node-exporter'].map((end) => `${PREFIX}-orders-3${end}`);
    await must('docker', 'pause', ...containers);
    try {
      await monitoring.fires('NoSpareCopy', 600);
      await setTimeout(MINUTE / 2);
      expect(
        told()
          .slice(count)
          .map(({ text }) => text),
      ).toEqual([expect.stringContaining('#hostdown')]);
    } finally {
      await must('docker', 'unpause', ...containers);
    }
  });

  it('reports an expiring certificate, full memory, a full disk, restarts and a failing receiver', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'brokers-certificates-'));
    const { certificate, key } = issueServerCertificate({
      folder,
      name: 'front',
      hosts: ['front.test'],
      days: 10,
    });
    await stack.outputOf({ pair: { certificate, key } });
    const count = told().length;
    robots.refusing.add('wecom');
    const fill = 'head -c 16300000 /dev/zero >/var/lib/monitoring/ballast';
    await must('docker', 'exec', `${PREFIX}-monitoring-1-relay`, 'sh', '-c', fill);
    // Allocates memory until the container uses 96% of its 1 GiB.
    const hog = String.raw`sub used { open my $f, '-|', 'cat /sys/fs/cgroup/memory.stat /sys/fs/cgroup/memory/memory.stat 2>/dev/null';
      /^(?:anon|total_rss) (\d+)/ and return $1 while <$f> }
      push @taken, 'x' x (2 ** 21 + @taken) while used() < 0.96 * 2 ** 30; sleep 400`;
    await must('docker', 'exec', '--detach', `${PREFIX}-front-1`, 'perl', '-e', hog);
    await monitoring.awake();
    for (let start = 0; start < 3; start++) {
      await must('docker', 'restart', `${PREFIX}-front-2`);
      await setTimeout(5000);
    }
    for (const name of ['CertificateExpires', 'MemoryLow', 'DiskFillsSoon', 'RestartLoop', 'ReceiverRefuses'])
      await message(count, new RegExp(name, 'i'), 300);
    const trial = await brokers('alerts', '--test');
    expect(trial.output).toContain('no robot at');
    expect(trial.code).toBe(1);
    await monitoring.expectNoSecrets(trial.output, ...robots.requests.map(({ text }) => text));
  });

  it('ends the silence of a deploy that is killed', async () => {
    await must('docker', 'restart', `${PREFIX}-front-1`);
    stack.change({ memoryMiB: 1200 });
    await stack.deployUntil(/e2e-watch-orders-\d: die/);
    const [count, killed] = [told().length, Date.now()];
    const { at } = await message(count, /orders-\d is down/, 300);
    console.log(`from the killed deploy to the robot: ${(at - killed) / 1000} s`);
    expect(at - killed).toBeGreaterThan(MINUTE);
  });

  it('stops its heartbeat when it can send no more alerts', async () => {
    await must('docker', 'kill', `${PREFIX}-monitoring-1-alertmanager`);
    await setTimeout(5000);
    const beats = robots.taken('heartbeat').length;
    await setTimeout(1.5 * MINUTE);
    expect(robots.taken('heartbeat')).toHaveLength(beats);
  });
});
