// Deploys the YAML of docs/rocketmq.md behind a proxy pair. The clients run inside the VPC, because security
// groups always let the test's own machine through.
import { afterAll, beforeAll, expect, it } from 'vitest';
import { parse } from 'yaml';
import { run } from '../../scripts/command';
import { codeOf, sectionsOf } from '../../test/docs/repository';
import { LIMIT_MILLISECONDS } from '../../test/e2e/contract/step';
import { buildFrugalImage } from '../../test/e2e/rocketmq/frugal-servers';
import { remotingJob } from '../../test/e2e/rocketmq/remoting-clients';
import { ProductMachines } from '../../test/e2e/support/product-machines';

const IMAGE = 'e2e-rocketmq-ecs/rocketmq:5.5';
const [DIRECT, BEHIND_PAIR] = ['172.26.59.17', '172.26.59.33'];
const REFUSED: unknown = expect.stringMatching(/^refused/);
/** Each goes to a random queue. */
const SENDS = 24;
let machines: ProductMachines;

beforeAll(async () => {
  const section = sectionsOf('docs/rocketmq.md').get('On Alibaba Cloud') ?? '';
  const example = codeOf(section).find(({ language }) => language === 'yaml');
  const { clusters } = parse(example?.text ?? '') as { clusters: { rocketmq: { topics: object } } };
  await buildFrugalImage(IMAGE);
  machines = await ProductMachines.start({
    product: 'rocketmq',
    frontEnd: 'haproxy-keepalived',
    image: IMAGE,
    cidr: '172.26.56.0/22',
    registryAddress: '172.26.59.5',
    settings: { clients: [`${BEHIND_PAIR}/32`] },
    cluster: {
      memoryMiB: 640,
      readyTimeoutSeconds: 900,
      ...clusters.rocketmq,
      topics: { ...clusters.rocketmq.topics, 'events-direct': {} },
      directClients: [`${DIRECT}/32`],
    },
  });
  const { code, output } = await machines.environments.deploy('prod');
  expect(code, output).toBe(0);
}, LIMIT_MILLISECONDS);

afterAll(async () => {
  await machines.remove();
  await run('docker', ['rmi', IMAGE]);
});

/** Runs a remoting client of the user `web` at `address`, which connects to an output of the stack. */
function runClient(address: string, output: string, work: string): Promise<string[]> {
  const login = {
    endpoint: String(machines.outputs[output]),
    user: 'web',
    password: String(machines.outputs['user_web_password']),
  };
  return remotingJob(login, work, `name=${machines.network.name},ip=${address}`);
}

it('a client that reaches only the pair creates the topics that its rule names, and no others', async () => {
  const work = 'send events-clicks\nsend events-views\nsend orders';
  expect(await runClient(BEHIND_PAIR, 'remoting_endpoint', work)).toEqual(['SEND_OK', 'SEND_OK', REFUSED]);
});

it('a direct client reaches the masters of both groups', async () => {
  const work = 'send events-direct\n'.repeat(SENDS).trim();
  expect(await runClient(DIRECT, 'name_servers', work)).toEqual(
    Array.from({ length: SENDS }, () => 'SEND_OK'),
  );
  const stored = await Promise.all(
    ['a', 'b'].map((group) =>
      machines.cloud.instances
        .machine('prod-rocketmq-1')
        .execOrThrow(`docker exec broker-${group} ls /var/lib/rocketmq/store/consumequeue`),
    ),
  );
  for (const topics of stored) expect(topics).toContain('events-direct');
});

it('other clients do not reach the name servers', async () => {
  await expect(runClient(BEHIND_PAIR, 'name_servers', 'send events-direct')).rejects.toThrow(
    /connect to \S+:9876 failed/,
  );
});
