// Changes declared objects by hand on a real broker, and deploys them again in each of the three ways.
import { bashProgram } from '../../lib/core/node/program';
import { compare, declare } from '../../lib/rabbitmq/agent/declare';
import { Item } from '../../lib/rabbitmq/agent/entries';
import { flattenPolicies, isOperatorPolicy, toPolicy } from '../../lib/rabbitmq/agent/policy-fields';
import { ManagementRequest } from '../../lib/rabbitmq/agent/request';
import { policiesIn } from '../../lib/rabbitmq/declarations/policy-entries';
import { Drift, parseDrift } from '../../lib/rollout/agent/health/drift-lines';
import {
  describeChanges,
  describeKeptValue,
  listDifferences,
} from '../../lib/rollout/agent/health/drift-text';
import { IO } from '../../lib/rollout/agent/process/console';
import { UNKNOWN } from '../../lib/rollout/agent/request';
import { flatten, HIGH, KEPT_CASES, LOW, Policies } from '../decisions/rabbitmq-kept-cases';
import { provideSeries } from '../e2e/support/test-images';
import { ADMINISTRATOR, Broker } from './rabbitmq-broker';

const BIN = '/opt/brokers/bin';
const SOURCE = { stack: 'shop', cluster: 'mq' };
const VHOST = "it's 订单";
const PATH = encodeURIComponent(VHOST);
/** The cluster's stack, one with `declareIn`, and one with `fromAttributes`. */
const STACKS = ['cluster', 'app', 'api'] as const;
type Stack = (typeof STACKS)[number];

let broker: Broker;

async function call(method: string, path: string, body?: object): Promise<Item[]> {
  const { status, text } = await broker.api(method, path, body && JSON.stringify(body));
  expect(status, text).toBeLessThan(300);
  return JSON.parse(text || '[]') as Item[];
}

async function run(...command: string[]): Promise<string> {
  const { code, stdout, stderr } = await broker.exec(...command);
  if (code !== 0) throw new Error(stderr);
  return stdout;
}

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

function createRequest(document: object): ManagementRequest {
  const { name: user, password } = ADMINISTRATOR;
  const access = { urls: [`http://${broker.address}:15672`], user, password, timeoutSeconds: 1 };
  return {
    name: 'mq',
    owner: 'api',
    stack: 'shop',
    ...access,
    definitions: JSON.stringify(document),
    secrets: [],
  };
}

function runAction(stack: Stack, action: string, document: object): Promise<string> {
  if (stack === 'cluster')
    return run(
      'bash',
      '-c',
      `echo "$0" >/etc/rabbitmq/definitions.json && ${BIN}/rabbitmq-${action}`,
      JSON.stringify(document),
    );
  const input = JSON.stringify({ ...document, isChanged: false, owner: { id: stack, stack } });
  return run('bash', '-c', '"$@" <<<"$0"', input, ...bashProgram('rabbitmq-stack', action));
}

async function deploy(stack: Stack, document: object, action = 'declare'): Promise<string> {
  if (stack !== 'api') return describeChanges(await runAction(stack, action, document), SOURCE).join('\n');
  const lines: string[] = [];
  await declare(createRequest(document), { ...IO, print: (line) => void lines.push(line) });
  return lines.join('\n');
}

async function findDrift(stack: Stack, document: object, action = 'drift'): Promise<Drift> {
  if (stack === 'api') return compare(createRequest(document), IO);
  return parseDrift((await runAction(stack, action, document)).split('\n'), SOURCE);
}

async function setByHand(policies: Policies): Promise<void> {
  for (const kind of ['policies', 'operator-policies'])
    for (const { name } of await call('GET', `${kind}/${PATH}`))
      await call('DELETE', `${kind}/${PATH}/${encodeURIComponent(String(name))}`);
  await call('POST', 'definitions', define(policies));
}

async function expectPolicies(expected: Policies): Promise<void> {
  const list = async (kind: string) => policiesIn(await call('GET', `${kind}/${PATH}`));
  expect(flattenPolicies([await list('policies'), await list('operator-policies')])).toEqual(
    flatten(VHOST, expected),
  );
}

async function listRecords(prefix: string): Promise<string[]> {
  const names = (await call('GET', 'global-parameters')).map(({ name }) => String(name));
  return names.filter((name) => name.startsWith(`cdktf_brokers_${prefix}`));
}

async function clearRecords(prefix = ''): Promise<void> {
  for (const name of await listRecords(prefix)) await call('DELETE', `global-parameters/${name}`);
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
    const files = {
      '/etc/brokers/cluster': 'khepri\nrabbit@solo\n',
      '/etc/rabbitmq/definitions.json': '{}',
      '/etc/rabbitmq/enabled_plugins': '[rabbitmq_management,rabbitmq_federation].',
      '/etc/rabbitmq/rabbitmq.conf': `default_user = ${ADMINISTRATOR.name}\ndefault_pass = ${ADMINISTRATOR.password}\n`,
    };
    const options = ['--env', 'RABBITMQ_NODENAME=rabbit@solo'];
    broker = await Broker.start('solo', files, options, await provideSeries(series));
    await broker.overview();
    await call('PUT', `vhosts/${PATH}`, {});
  });
  afterAll(() => broker.remove());
  beforeEach(async () => {
    await clearRecords();
    await setByHand({});
    await createQueue();
  });

  const cases = Object.entries(KEPT_CASES).filter(
    ([title]) => series !== '3.10' || !title.startsWith('from 4.0'),
  );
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
            users: [{ name: 'clerk', password, tags: [`tag${number}`] }],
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
        'tags is ["tag1"], but the code declares ["tag2"]',
        'the password of user clerk was changed by hand',
      ])
        expect(report).toContain(text);
      const output = await deploy(stack, defineAll('hush-code', 3));
      expect(output).toMatch(/user clerk .* old password works again.* rotate shop/);
      expect(report + output).not.toContain('hush');
      await call('POST', 'definitions', defineAll('hush-hand', 3));
      expect(await deploy(stack, defineAll('rotated', 3))).not.toContain('was reverted');
    });
  });

  it('applies a change of the code in the first deploy after an upgrade', async () => {
    await deploy('cluster', define({ a: HIGH }));
    await clearRecords('policy');
    broker.copy({ '/etc/brokers/amqp-port': '5672\n' });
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
