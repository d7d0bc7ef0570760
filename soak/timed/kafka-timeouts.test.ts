import { loadavg } from 'node:os';
import { setTimeout } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { eventually, must, run } from '../../scripts/command';
import { engineImages } from '../../scripts/engine-images';
import type { KafkaSettings } from '../../test/e2e/apps/products';
import { begin, end, Fault } from '../../test/e2e/checker/fault';
import { kill, pause } from '../../test/e2e/checker/host-faults';
import { containers } from '../../test/e2e/support/containers';
import { Deployment } from '../../test/e2e/support/deployment';
import { kafkaClient } from '../../test/e2e/traffic/kafka';
import { Traffic } from '../../test/e2e/traffic/traffic';
import { CheckedKafka } from '../kafka/checked';
import { appOf, KafkaAccess } from '../../test/e2e/kafka/client-process';
import { buildFrugalImage, FEW_PARTITIONS } from '../../test/e2e/kafka/frugal-servers';

const PREFIX = 'e2e-tolerant';
const IMAGE = `${PREFIX}:brief`;

const deployment = new Deployment<KafkaSettings>(
  { prefix: PREFIX, subnet: '172.31.21.0/24', settings: FEW_PARTITIONS, readyTimeoutSeconds: 900 },
  'kafka',
);
let kafka: CheckedKafka;
let outputs: KafkaAccess;

beforeAll(async () => {
  await buildFrugalImage(IMAGE);
  deployment.change({ images: { kafka: IMAGE, proxy: engineImages().proxy } });
  await deployment.mustApply();
  outputs = await deployment.outputs();
  kafka = new CheckedKafka(`${PREFIX}-kafka`, outputs);
  return () => kafka.admin.close();
});

afterAll(async () => {
  await deployment.remove();
  await must('docker', 'rmi', IMAGE);
});

/** Injects `fault` under traffic. Returns the longest wait of a message, and counts the fenced brokers. */
async function under(fault: Fault, seconds: number): Promise<{ wait: number; fenced: number }> {
  await eventually('a whole cluster', 120, () => kafka.admin.whole());
  const traffic = await Traffic.start(kafkaClient(appOf(outputs), 'orders'));
  const injection = await fault.aim(0);
  const since = `--since=${new Date().toISOString()}`;
  await begin(injection);
  await setTimeout(seconds * 1000);
  await end(injection);
  // A broker session that an election restarted during a short fault expires within this time.
  await setTimeout(Math.max(0, 13 - seconds) * 1000);
  const { lost, longestWaitSeconds: wait } = await traffic.stop();
  const logs = await Promise.all(kafka.controllers.map((name) => run('docker', ['logs', since, name])));
  const fenced = logs.flatMap(({ output }) => output.match(/Fencing broker/g) ?? []).length;
  console.log(`${fault.name}: waited ${wait} s, ${fenced} fenced, load ${loadavg()[0]?.toFixed()}`);
  expect(lost).toEqual([]);
  return { wait, fenced };
}

/** Freezes the controller and the broker on the host of the active controller. */
function pauseActiveHost(): Fault {
  return {
    name: 'pause the host of the active controller',
    holdSeconds: [5, 5],
    aim: async (draw) => {
      const target = await kafka.activeController(draw);
      const servers = [target, target.replace(/controller$/, 'broker')];
      return {
        target,
        inject: [{ command: ['docker', 'pause', ...servers] }],
        heal: [{ command: ['docker', 'unpause', ...servers] }],
      };
    },
  };
}

describe("Kafka's default timeouts", () => {
  it('fence nobody when a leader pauses for 5 s', async () => {
    expect(await under(pause('pause a leader', kafka.leader), 5)).toMatchObject({ fenced: 0 });
  });

  it('fence nobody when the host of the active controller pauses for 5 s', async () => {
    expect(await under(pauseActiveHost(), 5)).toMatchObject({ fenced: 0 });
  });

  it('replace a leader that is cut off with the active controller within 17 s', async () => {
    expect((await under(kafka.cutOff('cut leader and controller off', 'active'), 20)).wait).toBeLessThan(17);
  });

  it('replace a killed leader within 12 s', async () => {
    expect((await under(kill('kill a leader', kafka.leader), 13)).wait).toBeLessThan(12);
  });
});

describe('a change to the fast timeouts', () => {
  it('stops no server while a topic has a config that Kafka rejects', async () => {
    const servers = [...kafka.brokers, ...kafka.controllers];
    const before = await containers(servers);
    deployment.change({ timeouts: 'fast', topicOptions: { orders: { config: { 'retention.hours': 1 } } } });
    const { code, output } = await deployment.apply();
    expect(output.replace(/\s+/g, ' ')).toContain('retention.hours: change topic orders in the code');
    expect(code).toBe(1);
    expect(await containers(servers)).toEqual(before);
  });

  it('rolls, logs no error of the heartbeat, and then gives up a leader that pauses', async () => {
    deployment.change({ timeouts: 'fast', topicOptions: {} });
    await deployment.mustApply();
    const { output } = await run('docker', ['logs', kafka.controllers[0] ?? '']);
    expect(output).not.toContain('must be less than or equal to half');
    expect((await under(pause('pause a leader', kafka.leader), 5)).fenced).toBeGreaterThan(0);
  });

  it('replaces a killed leader sooner than the default could', async () => {
    expect((await under(kill('kill a leader', kafka.leader), 9)).wait).toBeLessThan(8);
  });
});
