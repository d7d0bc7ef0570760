// Changes declared objects by hand on a real broker, and deploys them again in each of the three ways.
import { flattenPolicies, isOperatorPolicy, toPolicy } from '../../lib/rabbitmq/agent/policy-fields';
import { isGenerated, policiesIn } from '../../lib/rabbitmq/declarations/policy-entries';
import { describeKeptValue, listDifferences } from '../../lib/rollout/agent/health/drift-text';
import { UNKNOWN } from '../../lib/rollout/agent/request';
import { flatten, HIGH, KEPT_CASES, LOW, Policies } from '../decisions/rabbitmq-kept-cases';
import {
  BIN,
  broker,
  call,
  clearRecords,
  deploy,
  findDrift,
  listRecords,
  run,
  Stack,
  STACKS,
  startBroker,
} from './rabbitmq-stacks';

const VHOST = "it's 订单";
const PATH = encodeURIComponent(VHOST);
function define(byName: Policies, more: object = {}): object {
  const list = (isOperator: boolean) =>
    [...flatten(VHOST, byName)]
      .filter(([id]) => isOperatorPolicy(id) === isOperator)
      .map((each) => toPolicy(...each));
  const parameters = list(true).map(({ vhost, name, ...value }) => ({
    component: 'operator_policy',
    vhost,
    name,
    value,
  }));
  const nothing = { vhosts: [], users: [], permissions: [], exchanges: [], queues: [], bindings: [] };
  return { ...nothing, policies: list(false), parameters, ...more };
}

async function setByHand(policies: Policies): Promise<void> {
  for (const kind of ['policies', 'operator-policies'])
    for (const { name } of await call('GET', `${kind}/${PATH}`))
      await call('DELETE', `${kind}/${PATH}/${encodeURIComponent(String(name))}`);
  await call('POST', 'definitions', define(policies));
}

async function expectPolicies(expected: Policies): Promise<void> {
  const list = async (kind: string) =>
    policiesIn(await call('GET', `${kind}/${PATH}`)).filter(({ name }) => !isGenerated(name));
  expect(flattenPolicies([await list('policies'), await list('operator-policies')])).toEqual(
    flatten(VHOST, expected),
  );
}

async function createQueue(values: object = {}): Promise<void> {
  await broker.api('DELETE', `queues/${PATH}/jobs`);
  await call('PUT', `queues/${PATH}/jobs`, {
    durable: true,
    arguments: { 'x-queue-type': 'quorum', ...values },
  });
}

async function raiseLength(stack: Stack): Promise<void> {
  await deploy(stack, define({ a: LOW }));
  await setByHand({ a: HIGH });
}

describe.each(['3.10', '4.3'])('RabbitMQ %s', (series) => {
  beforeAll(async () => {
    await startBroker(series);
    await call('PUT', `vhosts/${PATH}`, {});
  });
  afterAll(() => broker.remove());
  beforeEach(async () => {
    await clearRecords();
    await setByHand({});
    await createQueue();
  });

  // Only the brokers that this library does not run have a default delivery limit.
  const cases = Object.entries(KEPT_CASES).filter(([title]) => !title.startsWith('on existing brokers'));
  it.each(cases)('%s', async (_, { deployed, byHand, inCode = deployed, expected, queue }) => {
    if (queue !== undefined) await createQueue(queue);
    const reports: string[] = [];
    for (const stack of ['cluster', 'api'] as const) {
      await clearRecords();
      await setByHand({});
      await deploy(stack, define(deployed));
      await setByHand(byHand);
      await deploy(stack, define(inCode), 'reload');
      await expectPolicies(expected);
      const { revertible, kept } = await findDrift(stack, define(inCode));
      expect(revertible).toEqual([]);
      reports.push(JSON.stringify(kept.map((each) => describeKeptValue(each)).sort()));
    }
    expect(reports[0]?.replaceAll('npx cdktf-brokers cli shop mq -- ', '')).toBe(reports[1]);
  });

  describe.each(STACKS)('the stack %s', (stack) => {
    it('keeps a value until the code adopts it, and can then lower it', async () => {
      await raiseLength(stack);
      for (const action of ['repair', 'declare']) await deploy(stack, define({ a: LOW }), action);
      expect((await findDrift(stack, define({ a: LOW }))).kept).toMatchObject([
        {
          subject: `max-length of policy a in vhost ${VHOST}`,
          running: '100000',
          declared: '100',
          code: 'definition: {"max-length":100000} (in policy a)',
        },
      ]);
      for (const policies of [{ a: HIGH }, { a: LOW }, {}]) {
        await deploy(stack, define(policies));
        await expectPolicies(policies);
      }
      expect(await listRecords('policy')).toEqual([]);
    });

    it('prints commands that revert', async () => {
      const policies = { "-it's $HOME": { ...LOW, pattern: '^jobs\\b|"', priority: -1 }, operator: LOW };
      await deploy(stack, define(policies));
      await setByHand({});
      for (const { revertCommand } of (await findDrift(stack, define(policies))).kept)
        await run('sh', '-c', revertCommand.replace(/^.*?(?=rabbitmqctl)/, `${BIN}/rabbitmq-cli `));
      await expectPolicies(policies);
    });

    it('keeps a value of an earlier release, and one that it takes over', async () => {
      await raiseLength(stack);
      await clearRecords('policy');
      for (const each of [stack, ...STACKS]) await deploy(each, define({ a: LOW }));
      await expectPolicies({ a: HIGH });
    });

    it('creates a new policy after a failed import', async () => {
      await expect(deploy(stack, define({ a: { ...LOW, unknown: 1 } }))).rejects.toThrow('unknown');
      await deploy(stack, define({ a: LOW }));
      await expectPolicies({ a: LOW });
    });

    it('shows both values of other drift, but no secret', async () => {
      const defineAll = (password: string, number: number) =>
        define(
          { a: { 'max-length': number } },
          {
            // Another password would lock the user out.
            users: [
              {
                name: 'clerk',
                password: 'hush-clerk',
                tags: number === 1 ? ['administrator'] : ['management'],
              },
            ],
            parameters: [
              {
                vhost: VHOST,
                component: 'federation-upstream',
                name: 'up',
                value: { uri: `amqp://a:${password}@localhost`, 'max-hops': number },
              },
            ],
            global_parameters: [{ name: 'own', value: { key: password } }],
          },
        );
      await deploy(stack, defineAll('hush-code', 2));
      await call('POST', 'definitions', defineAll('hush-hand', 1));
      const { revertible } = await findDrift(stack, defineAll('hush-code', 2));
      const report = listDifferences({ revertible }).join('\n');
      for (const text of [
        'max-length is 1, but the code declares 2',
        'max-hops is 1, but the code declares 2; uri may be secret',
        'tags is ["administrator"], but the code declares ["management"]',
      ])
        expect(report).toContain(text);
      const output = await deploy(stack, defineAll('hush-code', 3));
      expect(report + output).not.toContain('hush');
    });
  });

  it('applies a change of the code in the first deploy after an upgrade', async () => {
    await deploy('cluster', define({ a: HIGH }));
    await clearRecords('policy');
    await broker.copy({ '/etc/brokers/amqp-port': '5672\n' });
    await run(`${BIN}/rabbitmq-remember`);
    await deploy('cluster', define({ a: LOW }));
    await expectPolicies({ a: LOW });
  });

  it('tells a plan of a kept value, unless the code changes it', async () => {
    await raiseLength('app');
    const plan = (length: unknown) => findDrift('app', define({ a: { 'max-length': length } }), 'plan');
    for (const length of [100, UNKNOWN])
      expect(await plan(length)).toMatchObject({ revertible: [], kept: [{ declared: '100' }] });
    expect((await plan(200)).kept).toEqual([]);
  });
});
