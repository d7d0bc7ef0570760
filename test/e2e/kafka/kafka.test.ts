import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { must } from '../../../scripts/command';
import { engineImages } from '../../../scripts/engine-images';
import { check } from '../checker/check';
import { kill } from '../checker/host-faults';
import { broken } from '../checker/report';
import type { KafkaSettings } from '../apps/products';
import { containers } from '../support/containers';
import { Deployment } from '../support/deployment';
import { takeAway } from '../support/take-away';
import { kafkaTool } from './administration';
import { CheckedKafka, PLAIN_WAITS, UNTIL_FAIL_OVER, whenCalm } from './checked';
import { administratorOf, appOf, KafkaAccess } from './client-process';
import { buildFrugalImage, FEW_PARTITIONS } from './frugal-servers';
import { kafkaClient, roundTrip } from '../traffic/kafka';
import { Traffic } from '../traffic/traffic';

const PREFIX = 'e2e-stream';
const IMAGE = `${PREFIX}:brief`;
const deployment = new Deployment<KafkaSettings>(
  {
    prefix: PREFIX,
    subnet: '172.26.20.0/24',
    users: { stranger: [] },
    timeouts: 'fast',
    brokerProperties: FEW_PARTITIONS,
    readyTimeoutSeconds: 900,
  },
  'kafka',
);
let outputs: KafkaAccess & { readonly stranger_password: string; readonly billing_password: string };
let kafka: CheckedKafka;

beforeAll(async () => {
  await buildFrugalImage(IMAGE);
  deployment.change({ images: { kafka: IMAGE, proxy: engineImages().proxy } });
  await deploy();
  kafka = new CheckedKafka(`${PREFIX}-kafka`, outputs);
  return () => kafka.admin.close();
});

afterAll(async () => {
  await takeAway(deployment);
  await must('docker', 'rmi', IMAGE);
});

async function deploy(): Promise<void> {
  await deployment.mustApply();
  outputs = await deployment.outputs();
}

describe('a Kafka cluster', () => {
  it('serves when its deploy ends, and has nothing left to change', async () => {
    expect(await roundTrip(appOf(outputs), 'orders', { group: 'shop' })).toEqual({ sent: 6, read: 6 });
    const { partitions, voters } = await kafka.admin.state();
    const orders = partitions.filter(({ topic }) => topic === 'orders');
    expect(orders.map(({ replicas }) => replicas.length)).toEqual([3, 3, 3]);
    expect(voters.map(({ id }) => id).sort()).toEqual([101, 102, 103]);
    expect((await deployment.plan()).output).toContain('No changes.');
  });

  it('refuses a user without rights', async () => {
    const login = { ...appOf(outputs), user: 'stranger', password: outputs.stranger_password };
    const { sent, error } = await roundTrip(login, 'orders');
    expect(sent).toBe(0);
    expect(error).toContain('TopicAuthorizationException');
  });

  it('loses nothing acknowledged and keeps transactions and offsets when a leader dies or a host is cut off', async () => {
    const outcome = await check({
      ...kafka.workload(10),
      architecture: 'kafka',
      faults: [
        whenCalm(kill('kill leader', kafka.leader, UNTIL_FAIL_OVER)),
        whenCalm(kafka.cutOff('cut leader and active controller off', 'active')),
      ],
      promises: {
        lost: { atMost: 0 },
        duplicated: { atMost: 0 },
        reordered: { atMost: 0 },
        unhealed: { atMost: 0 },
        waits: PLAIN_WAITS,
      },
    });
    expect([...broken(outcome), ...kafka.clients.transactions.broken]).toEqual([]);
    expect(kafka.clients.transactions.whole).toBeGreaterThan(0);
    expect(kafka.clients.offsets.rewound).toEqual([]);
    expect(kafka.clients.offsets.kept).toBeGreaterThan(50);
  });

  it('loses no transaction and no committed offset in a drill, which leaves no group behind', async () => {
    const { code, output } = await deployment.brokers('drill', `${PREFIX}-kafka`, '--yes');
    console.log(output);
    expect(code, output).toBe(0);
    for (const kind of ['plain', 'transactional', 'committed-offset'])
      expect(output).toMatch(new RegExp(`${kind}: [1-9]\\d* confirmed, 0 lost`));
    const groups = await kafkaTool(administratorOf(outputs), 'consumer.group.ConsumerGroupCommand', '--list');
    expect(groups).not.toContain('cdktf-brokers-drill');
  });

  it('takes a setting, a user and a topic more under traffic, and restarts only the brokers', async () => {
    const [brokers, controllers] = await Promise.all([
      containers(kafka.brokers),
      containers(kafka.controllers),
    ]);
    const traffic = await Traffic.start(kafkaClient(appOf(outputs), 'orders'));
    deployment.change({
      users: { stranger: [], billing: ['invoices'] },
      // A broker takes this property only at its start.
      brokerProperties: { ...FEW_PARTITIONS, 'queued.max.requests': 400 },
    });
    const deployed = deploy();
    await Promise.allSettled([deployed]);
    const result = await traffic.stop();
    await deployed;
    console.log(`roll-out of a setting: ${JSON.stringify(result)}`);
    expect(result).toMatchObject({ lost: [], duplicates: 0 });

    expect(await containers(kafka.controllers)).toEqual(controllers);
    const restarts = (await containers(kafka.brokers)).filter(
      ({ startedAt }, index) => startedAt !== brokers[index]?.startedAt,
    );
    expect(restarts).toHaveLength(3);
    const describeAll = ['--describe', '--all', '--entity-type=brokers'];
    const settings = await kafkaTool(administratorOf(outputs), 'ConfigCommand', ...describeAll);
    expect(settings.match(/^ *queued\.max\.requests=400 /gm)).toHaveLength(3);
    const billing = { ...appOf(outputs), user: 'billing', password: outputs.billing_password };
    expect(await roundTrip(billing, 'invoices', { group: 'billing' })).toEqual({ sent: 6, read: 6 });
  });

  it('shuts down cleanly when all servers stop at once', async () => {
    const servers = [...kafka.controllers, ...kafka.brokers];
    await must('docker', 'stop', ...servers);
    const codes = await must('docker', 'inspect', '--format={{.State.ExitCode}}', ...servers);
    expect(codes.split('\n')).toEqual(servers.map(() => '143'));
  });
});
