import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { issueServerCertificate } from '../../lib/certificates/issue';
import { eventually, must } from '../../scripts/command';
import { MonitoredWarren } from '../../test/e2e/apps/monitored-warren';
import { Deployment } from '../../test/e2e/support/deployment';
import { MonitoringHost } from '../../test/e2e/monitoring/monitoring-host';

describe('a warren whose metrics are hard to find', () => {
  it('is scraped where the store is, and its standby is not down', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'brokers-warren-'));
    const { certificate, key } = issueServerCertificate({
      folder,
      name: 'mq',
      hosts: ['172.29.173.11', '172.29.173.12'],
    });
    const watched = new Deployment<MonitoredWarren>(
      { prefix: 'e2e-wwarren', subnet: '172.29.173.0/24', warren: { certificate, key } },
      'monitored-warren',
    );
    const monitoring = new MonitoringHost(watched);
    onTestFinished(async () => {
      await watched.remove();
      rmSync(folder, { recursive: true });
    });
    await watched.mustApply();
    const scraped = await eventually(
      'the queue',
      120,
      async () => (await monitoring.query('rabbitmq_detailed_queue_messages'))[0],
    );
    expect(scraped.labels).toMatchObject({ queue: 'orders' });
    await monitoring.awake();
    // Services have a grace period of two minutes after their host has appeared.
    await eventually(
      'three minutes of scrapes',
      300,
      async () => (await monitoring.query('count_over_time(up{service="rabbitmq"}[5m]) >= 18'))[0],
    );
    expect(await monitoring.query('up{service="rabbitmq"} == 0')).toHaveLength(2);
    expect(await monitoring.firing()).toEqual([]);
    await monitoring.expectHealthyOverview();
    await monitoring.expectNoSecrets();
    const host = scraped.labels['host'] ?? '';
    await must('docker', 'kill', host);
    expect((await monitoring.fires('ServiceDown')).labels).toMatchObject({ host });
  });
});
