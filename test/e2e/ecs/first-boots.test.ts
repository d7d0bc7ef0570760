// Boots each product once on ECS. RabbitMQ and ZooKeeper have their own full life cycle tests on ECS.
import { expect, it, onTestFinished } from 'vitest';
import { run } from '../../../scripts/command';
import { loginOf as valkeyLogin } from '../contract/valkey';
import { kafkaTool } from '../kafka/administration';
import { administratorOf, appOf, KafkaAccess } from '../kafka/client-process';
import * as kafka from '../kafka/frugal-servers';
import * as rocketmq from '../rocketmq/frugal-servers';
import { ProductMachines, ProductMachinesProps } from '../support/product-machines';
import { roundTrip } from '../traffic/kafka';
import { loginOf, RocketMqAccess, rocketMqClient } from '../traffic/rocketmq';
import { Traffic } from '../traffic/traffic';
import { ask } from '../valkey/replication';
import { HOST_WARNING } from './plans';

const PLACE = { cidr: '172.26.52.0/22', registryAddress: '172.26.55.5' };
const JAVA = { topics: { orders: {} }, memoryMiB: 640, readyTimeoutSeconds: 900 };

/** Deploys a product, and expects an empty second plan. Resolves to the outputs and the login of `app`. */
async function deployed<Outputs>(props: Omit<ProductMachinesProps, keyof typeof PLACE>): Promise<Outputs> {
  const machines = await ProductMachines.start({ ...PLACE, ...props });
  onTestFinished(async () => {
    await machines.remove();
    if (props.image !== undefined) await run('docker', ['rmi', props.image]);
  });
  const { environments } = machines;
  const { code, output } = await environments.deploy('prod');
  expect(code, output).toBe(0);
  expect((await environments.plan('prod')).output).toContain('No changes.');
  expect(environments.transcript).not.toMatch(HOST_WARNING);
  const password = machines.outputs['user_app_password'];
  expect(environments.transcript).not.toContain(password);
  return { ...machines.outputs, app_name: 'app', app_password: password } as Outputs;
}

it('Valkey works through a pair, and its sentinels name the primary', async () => {
  const outputs = await deployed<
    Record<'primary_address' | 'sentinels' | 'primary_name' | 'app_password', string>
  >({
    product: 'valkey',
    frontEnd: 'haproxy-keepalived',
    // Five machines share the CPU, so a primary may stall without having failed.
    cluster: { downAfterMilliseconds: 10_000, users: { app: {} } },
  });
  const at = (endpoints: string) =>
    valkeyLogin({ endpoint: endpoints.replace(/,.*/, ''), user: 'app', password: outputs.app_password });
  expect(await ask(at(outputs.primary_address), 'SET', 'greeting', 'hello')).toBe('OK');
  const named = await ask(at(outputs.sentinels), 'SENTINEL', 'get-master-addr-by-name', outputs.primary_name);
  expect(named).toEqual([outputs.sentinels.replace(/:.*/, ''), '6379']);
});

it('Kafka has a port of the load balancer for each broker, whose rack is its zone', async () => {
  const image = 'e2e-first-boots/kafka:4.4';
  await kafka.buildFrugalImage(image);
  const app = { produce: ['orders'], consume: ['orders'], groups: ['shop'], transactionalIds: ['app-*'] };
  const cluster = { ...JAVA, settings: kafka.FEW_PARTITIONS, users: { app } };
  const access = await deployed<KafkaAccess>({ product: 'kafka', frontEnd: 'slb', image, cluster });
  const said = await kafkaTool(administratorOf(access), 'BrokerApiVersionsCommand');
  const reached = [...said.matchAll(/^\S+:(\d+) \(id: \d+ rack: ([\w-]+).*\) -> \($/gm)];
  expect(reached.map(([, port, rack]) => `${port} ${rack}`).sort()).toEqual(
    ['h', 'i', 'j'].map((zone, index) => `${19_091 + index} cn-hangzhou-${zone}`),
  );
  expect(await roundTrip(appOf(access), 'orders', { group: 'shop' })).toEqual({ sent: 6, read: 6 });
});

it('RocketMQ with a fixed master and its slave works through a load balancer', async () => {
  const image = 'e2e-first-boots/rocketmq:5.5';
  await rocketmq.buildFrugalImage(image);
  const app = { acls: [{ topics: ['*'], consumerGroups: ['*'], actions: ['Pub', 'Sub', 'Get'] }] };
  const declared = { consumerGroups: { orders: {} }, users: { app } };
  const cluster = { ...JAVA, ...declared, hosts: 2, groups: 1, replication: 'sync' };
  const access = await deployed<RocketMqAccess>({
    product: 'rocketmq',
    frontEnd: 'slb',
    image,
    cluster,
  });
  const traffic = await Traffic.start(rocketMqClient(loginOf(access), 'orders'));
  expect(await traffic.stop()).toMatchObject({ lost: [] });
});
