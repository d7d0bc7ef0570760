import { Connection } from 'rabbitmq-client';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { endpointOf, evaluate } from '../../test/e2e/support/broker';
import { must, run } from '../../scripts/command';
import { containers } from '../../test/e2e/support/containers';
import { brokersOf, LocalCluster, proxiesOf } from '../../test/e2e/support/local-cluster';
import {
  RollOutOutputs,
  rollOutDeployment,
  RollOutSettings,
} from '../../test/e2e/support/roll-out-deployment';
import { expectServed, SteadyTraffic } from '../../test/e2e/support/steady-traffic';
import { connect, drain, publish } from '../../test/e2e/support/traffic';
import { takeAway } from '../../test/e2e/support/take-away';

const PREFIX = 'e2e-ro';
const deployment = rollOutDeployment({ prefix: PREFIX, subnet: '172.30.13.0/24', users: { alice: 1 } });
const BROKERS = brokersOf(PREFIX) as [string, string, string];
const PROXIES = proxiesOf(PREFIX);

/** A configuration line that requires a restart. */
const LINE = 'channel_max = 1023';
/** Long enough for a broker to restart on a busy machine, because only then is its own error reported. */
const FAILING_SECONDS = 45;
/** The test runs six deploys, some of them to completion. */
const KILLS_TIMEOUT_MILLISECONDS = 900_000;

/** Whether credentials work directly on a broker. */
async function logsIn(username: string, password: string): Promise<boolean> {
  const connection = new Connection({
    hosts: [await endpointOf(BROKERS[1])],
    username,
    password,
    retryLow: 100,
    connectionTimeout: 5000,
  });
  try {
    return await new Promise<boolean>((resolve) => {
      connection.on('connection', () => {
        resolve(true);
      });
      connection.on('error', (error: Error) => {
        if (/ACCESS_REFUSED|403/.test(`${error.message} ${String((error as { code?: unknown }).code)}`))
          resolve(false);
      });
    });
  } finally {
    await connection.close();
  }
}

beforeAll(async () => {
  await deployment.mustApply();
});

afterAll(() => takeAway(deployment));

describe('users and passwords', () => {
  it('change without a restart: the new ones work, the old ones do not', async () => {
    const before = await containers([...BROKERS, ...PROXIES]);
    const old = await deployment.outputs<RollOutOutputs>();
    const { alice: oldAlice = '' } = old.user_passwords;
    const asAlice = { ...old, administrator_name: 'alice', administrator_password: oldAlice };
    const clients = {
      administrator: new SteadyTraffic(old, 'orders'),
      alice: new SteadyTraffic(asAlice, 'returns'),
    };
    deployment.change({ users: { alice: 2, bob: 1 }, administrator: 2 });
    await deployment.mustApply();
    for (const [name, traffic] of Object.entries(clients)) {
      const { retried } = await expectServed(`another password of ${name}`, traffic);
      const { reconnected } = traffic;
      expect({ name, retried, reconnected }).toEqual({ name, retried: 0, reconnected: 0 });
    }
    expect(await containers([...BROKERS, ...PROXIES])).toEqual(before);
    const now = await deployment.outputs<RollOutOutputs>();
    const { alice = '', bob = '' } = now.user_passwords;
    const logins: [string, string, boolean][] = [
      ['alice', alice, true],
      ['alice', oldAlice, false],
      ['bob', bob, true],
      ['administrator', now.administrator_password, true],
      ['administrator', old.administrator_password, false],
    ];
    for (const [name, password, expected] of logins) {
      expect({ name, in: await logsIn(name, password) }).toEqual({ name, in: expected });
    }
    for (const secret of [alice, oldAlice, bob, now.administrator_password]) {
      expect(deployment.transcript.includes(secret)).toBe(false);
    }
  });
});

describe('a deploy that is killed', () => {
  it(
    'at five points, each time in going on with the one before, is ended by the next one',
    async () => {
      const outputs = await deployment.outputs<RollOutOutputs>();
      const traffic = new SteadyTraffic(outputs, 'orders');
      const script = (name: string): RegExp =>
        new RegExp(`${PREFIX}-rabbitmq-\\d: exec_start: /opt/brokers/bin/${name}`);
      const points: readonly [string, RegExp, Partial<RollOutSettings>?][] = [
        ['files are in place, and nothing has read them', script('rabbitmq-may-stop'), { lines: [LINE] }],
        // Once another resource is complete, the state records the roll-out as if it were complete too.
        ['a node drains', script('rabbitmq-drain'), { beside: 1 }],
        ['a host boots', new RegExp(`${PREFIX}-rabbitmq-\\d: start\n`)],
        ['a container is gone', new RegExp(`${PREFIX}-rabbitmq-\\d: destroy\n`), { memoryMiB: 1100 }],
        ['all serve again, and leaders are still where they were', script('rabbitmq-joined')],
      ];
      for (const [point, when, change = {}] of points) {
        deployment.change(change);
        const started = performance.now();
        const ended = (await deployment.deployUntil(when)).join('\n');
        console.log(`killed after ${((performance.now() - started) / 1000).toFixed(1)} s: ${point}`);
        expect(ended, point).toMatch(/terraform \S* ?apply[^]*main\.js roll-out/);
      }
      await deployment.mustApply();
      await expectServed('five deploys that were killed', traffic);

      const limits = await must('docker', 'inspect', '--format', '{{.HostConfig.Memory}}', ...BROKERS);
      expect(limits.split('\n')).toEqual(BROKERS.map(() => String(1100 * 1024 * 1024)));
      for (const host of BROKERS) {
        const effective = 'application:get_env(rabbit, channel_max).';
        expect(await evaluate(host, effective)).toBe('{ok,1023}');
      }
      const local = new LocalCluster(PREFIX, outputs);
      const queues = ['orders', 'returns', 'stock'].map((name) => local.queue(name, '?disable_stats=true'));
      const leaders = (await Promise.all(queues)).map(({ leader }) => leader.replace('rabbit@', ''));
      expect(leaders.sort()).toEqual(BROKERS);
      expect((await deployment.plan()).output).toContain('No changes.');
    },
    KILLS_TIMEOUT_MILLISECONDS,
  );
});

describe('a setting with which a node does not start', () => {
  it('fails at the first node if no check catches it; the others stay healthy, and a deploy reverts it', async () => {
    const traffic = new SteadyTraffic(await deployment.outputs<RollOutOutputs>(), 'orders');
    const before = await containers(BROKERS);
    // No host has this address, which only the broker itself can detect.
    const uncheckedLines = ['listeners.tcp.elsewhere = 192.0.2.1:5673'];
    deployment.change({ uncheckedLines, readyTimeoutSeconds: FAILING_SECONDS });
    const { code, output } = await deployment.apply();
    expect(code).not.toBe(0);
    // Terraform wraps its errors.
    expect(output.replace(/[\s│]+/g, ' ')).toMatch(
      new RegExp(`${BROKERS[0]}.*(eaddrnotavail|192\\.0\\.2\\.1)`),
    );
    await traffic.goesOn();

    deployment.change({ uncheckedLines: undefined, readyTimeoutSeconds: 120 });
    await deployment.mustApply();
    await expectServed('a broker that does not start', traffic);
    expect((await containers(BROKERS)).slice(1)).toEqual(before.slice(1));
    expect((await deployment.plan()).output).toContain('No changes.');
  });
});

describe('another Erlang cookie', () => {
  it('is announced as a full stop, after which all nodes have it and their messages', async () => {
    const connection = connect(await deployment.outputs<RollOutOutputs>());
    const { confirmed } = await publish(connection, 'orders', 100);
    await connection.close();
    deployment.change({ cookie: 2 });
    const { code, output } = await deployment.apply();
    expect(code, output).toBe(0);
    const announced = output.indexOf('erlang-cookie changes');
    expect(announced).toBeGreaterThan(-1);
    expect(output.slice(0, announced)).not.toMatch(/: (replaced|created|stopp)/);
    const again = connect(await deployment.outputs<RollOutOutputs>());
    const seen = await drain(again, 'orders', confirmed.length);
    await again.close();
    expect(confirmed.filter((id) => !seen.has(id))).toEqual([]);
    expect((await run('docker', ['exec', BROKERS[0], 'cat', '/run/brokers/unapplied'])).code).not.toBe(0);
  });
});
