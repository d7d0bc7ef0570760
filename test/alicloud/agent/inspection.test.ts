import { App, TerraformStack } from 'cdktf';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as brokers from '../../../lib';
import { AlibabaCloudProvider } from '../../../lib/alicloud';
import { MAX_CONTENT } from '../../../lib/alicloud/agent/cloud-assistant';
import { Machine } from '../../../lib/alicloud/agent/machine';
import { MachineAgentGroup } from '../../../lib/alicloud/agent/request';
import { inspectMachine } from '../../../lib/machine/agent/inspection';
import { DeclaredMachine } from '../../../lib/machine/agent/machine';
import { inspectPooledHost } from '../../../lib/machine/agent/pool/plan';
import { GroupRequest } from '../../../lib/machine/agent/pool/request';
import { digestOfText } from '../../../lib/rollout/agent/checksums';
import { Copy } from '../../../lib/rollout/agent/copies';
import { fileCopies, scriptCopies } from '../../../lib/rollout/agent/declared-copies';
import { INPUT_VARIABLE } from '../../../lib/rollout/agent/input';
import { readRequest } from '../../../lib/rollout/agent/request';
import { HostFacts } from '../../../lib/rollout/plan/facts';
import { PLATFORMS } from '../../core/platforms';
import { synthWithRequests } from '../../rollout/requests';
import { LocalAssistant } from './local-assistant';

type Group = MachineAgentGroup | GroupRequest;

/** Returns the requests of all products, each with TLS, monitoring and backups. */
function declareGroups(platformName: keyof typeof PLATFORMS): readonly Group[] {
  const stack = new TerraformStack(new App(), 'production');
  new AlibabaCloudProvider(stack, 'provider', { region: 'cn-hangzhou' });
  const platform = PLATFORMS[platformName](stack, 0);
  const secretOf = (name: string): brokers.Secret => brokers.Secret.fromVariable(stack, name);
  const tls = { certificate: secretOf('certificate'), key: secretOf('key'), authority: secretOf('ca').value };
  const props = { platform, tls: { ...tls, betweenNodes: tls } };
  const clusters = [
    new brokers.RabbitMqCluster(stack, 'orders', props),
    new brokers.RocketMqCluster(stack, 'trades', { platform, tls }),
    new brokers.KafkaCluster(stack, 'events', props),
    new brokers.ZooKeeperEnsemble(stack, 'locks', props),
    new brokers.ValkeyReplication(stack, 'cache', props),
  ];
  new brokers.Monitoring(stack, 'monitoring', { platform }).watch(...clusters);
  new brokers.Backup(stack, 'backup', { of: clusters, to: brokers.Backup.oss('acme-backups') });
  const folder = mkdtempSync(join(tmpdir(), 'inspection-'));
  synthWithRequests(stack, folder);
  const requests = readdirSync(join(folder, 'requests')).map((name) =>
    readRequest({ [INPUT_VARIABLE]: JSON.stringify({ request: join(folder, 'requests', name) }) }, false),
  );
  rmSync(folder, { recursive: true });
  return requests.filter((request) => 'hosts' in request) as Group[];
}

function inspectAll(machine: Machine, group: Group): Promise<HostFacts[]> {
  return Promise.all(
    'pool' in group
      ? group.hosts.map((host) => inspectPooledHost(machine, { group, host, state: 'state' }, true))
      : group.hosts.map((host) => inspectMachine(machine, { group, host, comparesDeclarations: true })),
  );
}

/** Imitates the answer of a running host with as many lines of drift as it may print. */
function renderAnswer({ files, services }: Pick<DeclaredMachine, 'files' | 'services'>): string {
  const sumOf = ({ to, text }: Copy): string => `sum ${digestOfText(text).slice(0, 12)} ${to}`;
  const queues = Array.from({ length: 100 }, (_, index) => digestOfText(String(index)));
  return [
    ...[...files, ...services.flatMap((each) => [...fileCopies(each), ...scriptCopies(each)])].map(sumOf),
    ...queues.map((name) => `drift queue ${name} in vhost / is missing`),
  ].join('\n');
}

describe.each(['ECS', 'shared ECS'] as const)('the inspection of a host on %s', (platform) => {
  let groups: readonly Group[];
  let assistant: LocalAssistant;
  let machine: Machine;

  beforeAll(() => {
    groups = declareGroups(platform);
  });

  beforeEach(() => {
    assistant = new LocalAssistant();
    machine = new Machine(assistant, 'machine', 'i-1');
  });

  afterEach(() => {
    assistant.reboot();
  });

  it('is one Cloud Assistant command', async () => {
    const hosts = (await Promise.all(groups.map((group) => inspectAll(machine, group)))).flat();
    expect(groups.length).toBeGreaterThanOrEqual(6);
    expect(assistant.commands.length).toBe(hosts.length);
    for (const { script } of assistant.commands)
      expect(Buffer.from(script).toString('base64').length).toBeLessThanOrEqual(MAX_CONTENT);
  });

  it.each([
    { queues: 1000, isOne: true },
    { queues: 5000, isOne: false },
  ])('works while other stacks declare $queues queues', async ({ queues, isOne }) => {
    const entries = Array.from({ length: queues }, (_, index) => ({
      path: ['queues', '/', `jobs-${index}`],
    }));
    const otherStacks = { wrapper: [], input: JSON.stringify({ shop: entries }) };
    const group = groups.find(({ name }) => name === 'orders');
    const [host] = group?.hosts ?? [];
    const services = host?.services.map((service) => ({ ...service, otherStacks }));
    const [facts] = await inspectAll(machine, { ...group, hosts: [{ ...host, services }] } as Group);
    expect(facts?.services).toHaveLength(3);
    expect(assistant.commands.length === 1).toBe(isOne);
  });

  it('has an answer that Cloud Assistant keeps whole', async () => {
    for (const answer of groups.flatMap(({ hosts }) => hosts.slice(0, 1).map(renderAnswer)))
      expect((await machine.exec(`printf %s '${answer}'`)).stdout).toBe(answer);
  });
});
