/** Deploys to one real broker in each of the three ways. */
import { compare, declare } from '../../lib/rabbitmq/agent/declare';
import { Item } from '../../lib/rabbitmq/agent/entries';
import { OnlyUsers } from '../../lib/rabbitmq/agent/only-users';
import { ManagementRequest } from '../../lib/rabbitmq/agent/request';
import { nodeCommand } from '../../lib/rabbitmq/service/node-scripts';
import { Drift, parseDrift } from '../../lib/rollout/agent/health/drift-lines';
import { describeChanges } from '../../lib/rollout/agent/health/drift-text';
import { IO } from '../../lib/rollout/agent/process/console';
import { provideSeries } from '../e2e/support/test-images';
import { ADMINISTRATOR, Broker } from './rabbitmq-broker';

export const BIN = '/opt/brokers/bin';
const SOURCE = { stack: 'shop', cluster: 'mq' };
/** The cluster's stack, one with `declareIn`, and one with `fromAttributes`. */
export const STACKS = ['cluster', 'app', 'api'] as const;
export type Stack = (typeof STACKS)[number];

/** The broker that was started last. */
export let broker: Broker;

export async function startBroker(series: string): Promise<void> {
  const files = {
    '/etc/brokers/cluster': 'khepri\nrabbit@solo\n',
    '/etc/rabbitmq/definitions.json': '{}',
    '/etc/rabbitmq/enabled_plugins': '[rabbitmq_management,rabbitmq_federation].',
    '/etc/rabbitmq/rabbitmq.conf': `default_user = ${ADMINISTRATOR.name}\ndefault_pass = ${ADMINISTRATOR.password}\n`,
  };
  const options = ['--env', 'RABBITMQ_NODENAME=rabbit@solo'];
  broker = await Broker.start('solo', files, options, await provideSeries(series));
  await broker.overview();
}

export async function call(method: string, path: string, body?: object): Promise<Item[]> {
  const { status, text } = await broker.api(method, path, body && JSON.stringify(body));
  expect(status, text).toBeLessThan(300);
  return JSON.parse(text || '[]') as Item[];
}

export async function run(...command: string[]): Promise<string> {
  const { code, stdout, stderr } = await broker.exec(...command);
  if (code !== 0) throw new Error(stderr);
  return stdout;
}

function createRequest(document: object): ManagementRequest {
  const { name: user, password } = ADMINISTRATOR;
  const access = { urls: [`http://${broker.address}:15672`], user, password, timeoutSeconds: 1 };
  const state = { owner: 'api', recordKey: 'key', stack: 'shop' };
  const times = 'secretTimes' in document && { secretTimes: String(document.secretTimes) };
  return { name: 'mq', ...state, ...access, ...times, definitions: JSON.stringify(document), secrets: [] };
}

function runAction(stack: Stack, action: string, document: object, only?: OnlyUsers): Promise<string> {
  if (stack === 'cluster') {
    const script = `echo "$0" >/etc/rabbitmq/definitions.json && ONLY_USERS=$1 ${BIN}/rabbitmq-node ${action}`;
    return run('bash', '-c', script, JSON.stringify(document), only?.names.join('\n') ?? '');
  }
  const input = JSON.stringify({ ...document, isChanged: false, owner: { id: stack, stack }, only });
  return run('bash', '-c', '"$@" <<<"$0"', input, ...nodeCommand('for-stack', action));
}

/** Returns what the deploy prints. */
export async function deploy(
  stack: Stack,
  document: object,
  action = 'declare',
  only?: OnlyUsers,
): Promise<string> {
  if (stack !== 'api')
    return describeChanges(await runAction(stack, action, document, only), SOURCE).join('\n');
  const lines: string[] = [];
  await declare(createRequest(document), { ...IO, print: (line) => void lines.push(line) }, only);
  return lines.join('\n');
}

export async function findDrift(stack: Stack, document: object, action = 'drift'): Promise<Drift> {
  if (stack === 'api') return compare(createRequest(document), IO);
  return parseDrift((await runAction(stack, action, document)).split('\n'), SOURCE);
}

export async function listRecords(prefix: string): Promise<string[]> {
  const names = (await call('GET', 'global-parameters')).map(({ name }) => String(name));
  return names.filter((name) => name.startsWith(`cdktf_brokers_${prefix}`));
}

export async function clearRecords(prefix = ''): Promise<void> {
  for (const name of await listRecords(prefix)) await call('DELETE', `global-parameters/${name}`);
}
