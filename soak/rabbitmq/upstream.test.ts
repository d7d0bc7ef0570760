import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { run } from '../../scripts/command';
import { UpstreamSettings } from '../../test/e2e/apps/upstream';
import { containers, restartsDuring } from '../../test/e2e/support/containers';
import { Deployment, Outputs } from '../../test/e2e/support/deployment';
import { brokersOf } from '../../test/e2e/support/local-cluster';
import { ask, tell } from '../../test/e2e/support/management';
import { expectNoLoss, SteadyTraffic } from '../../test/e2e/support/steady-traffic';
import { provideBase, removeImages } from '../../test/e2e/support/test-images';
import { connect, drain, publish } from '../../test/e2e/support/traffic';
import { UpstreamRegistry } from '../support/upstream-registry';

const PREFIX = 'e2e-upstream';
/** The latest releases of their series on conda-forge, which has no 4.3. */
const [FIRST, SECOND] = ['4.1.3', '4.2.5'];
const BROKERS = brokersOf(PREFIX);
const BACKLOG = 1000;

const registry = new UpstreamRegistry('e2e-registry-upstream');
// The label is part of each image's name, so no other deploy on this engine uses these images.
const deployment = new Deployment<UpstreamSettings>(
  { prefix: PREFIX, subnet: '172.30.28.0/24', version: FIRST, imageUpdates: PREFIX },
  'upstream',
);
let outputs: Outputs;
const backups: string[] = [];

/** Expects that each node reports a release that matches, as in `4.1.3 on Erlang 27.3`. */
async function expectRelease(release: string | RegExp): Promise<void> {
  for (const url of outputs.management_urls) {
    const node = await ask<{ rabbitmq_version: string; erlang_version: string }>(
      outputs,
      url,
      '/api/overview',
    );
    expect(`${node.rabbitmq_version} on Erlang ${node.erlang_version}`).toMatch(release);
  }
  await deployment.succeeds('status');
}

async function upgradeUnderTraffic(settings: Partial<UpstreamSettings>): Promise<void> {
  const traffic = new SteadyTraffic(outputs, 'orders');
  const events = await restartsDuring(BROKERS, () => deployment.outputOf(settings));
  await traffic.goesOn();
  await expectNoLoss(`the upgrade to ${settings.version}`, traffic);
  expect(events).toEqual(BROKERS.flatMap((broker) => [`die ${broker}`, `start ${broker}`]));
}

async function runInBroker(script: string, input = ''): Promise<string> {
  const args = [
    'exec',
    '--interactive',
    '--workdir=/opt/brokers/bin',
    `${PREFIX}-rabbitmq-1`,
    'sh',
    '-ec',
    script,
  ];
  const { code, stdout, output } = await run('docker', args, { input });
  expect(code, output).toBe(0);
  return stdout;
}

/** Takes a backup, and expects that no backup so far differs from the cluster. */
async function expectEmptyPreviews(): Promise<void> {
  backups.push(await runInBroker('./rabbitmq-backup take'));
  for (const backup of backups) {
    const preview = await runInBroker('file=$(mktemp); cat >$file; ./rabbitmq-backup preview $file', backup);
    expect.soft(preview).toBe('nothing to change\n');
  }
}

beforeAll(async () => {
  // The registry has no base for Debian's build.
  await provideBase('forky');
  deployment.change({ registry: await registry.start([FIRST, SECOND]) });
});

afterAll(async () => {
  await deployment.remove();
  await removeImages(`cdktf-brokers/*:*-${PREFIX}-*`);
  await registry.remove();
});

describe('upstream RabbitMQ from a registry', () => {
  it('starts on the official image of 4.1', async () => {
    await deployment.mustApply();
    outputs = await deployment.outputs();
    await expectRelease(`${FIRST} on Erlang 27.`);
    const connection = connect(outputs);
    await publish(connection, 'backlog', BACKLOG);
    await connection.close();
    const [url = ''] = outputs.management_urls;
    await tell(outputs, url, 'PUT', '/api/vhosts/by-hand', {});
    await tell(outputs, url, 'PUT', '/api/exchanges/by-hand/events', { type: 'topic', durable: true });
    await tell(outputs, url, 'PUT', '/api/queues/billing/by-hand', { durable: true });
    await expectEmptyPreviews();
  });

  it('upgrades to 4.2 and Khepri, one node at a time', async () => {
    await upgradeUnderTraffic({ version: SECOND });
    await expectRelease(`${SECOND} on Erlang 27.`);
    expect(await ask(outputs, outputs.management_urls[0] ?? '', '/api/feature-flags')).toContainEqual(
      expect.objectContaining({ name: 'khepri_db', state: 'enabled' }),
    );
  });

  it('matches the backups of both series, and its code', async () => {
    await expectEmptyPreviews();
    expect((await deployment.plan()).output).toContain('No changes.');
  });

  it("stops no node if the registry has no 4.3, although Debian's build is available", async () => {
    const before = await containers(BROKERS);
    expect(await deployment.errorOf({ version: '4.3' })).toContain(
      "set the platform's imageSource to 'debian'",
    );
    expect(await containers(BROKERS)).toEqual(before);
  });

  it("upgrades to Debian's build of 4.3 on request, and still has the messages from 4.1", async () => {
    await upgradeUnderTraffic({ version: '4.3', imageSource: 'debian' });
    await expectRelease(/^4\.3\./);
    await expectEmptyPreviews();
    const connection = connect(outputs);
    expect((await drain(connection, 'backlog', BACKLOG)).size).toBe(BACKLOG);
    await connection.close();
    expect((await deployment.plan()).output).toContain('No changes.');
  });
});
