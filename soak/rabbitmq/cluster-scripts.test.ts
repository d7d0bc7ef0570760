import { groupControl } from '../../lib/docker/agent/docker-hosts';
import { leave } from '../../lib/docker/agent/leave';
import { AgentGroup } from '../../lib/docker/agent/request';
import { RabbitMqCluster } from '../../lib/rabbitmq/cluster';
import { RabbitMqVersion } from '../../lib/rabbitmq/versions/version';
import { DockerCommand } from '../../lib/rollout/agent/engine/docker-command';
import { CommandResult, Engine, pause } from '../../lib/rollout/agent/engine/engine';
import { rollOut } from '../../lib/rollout/rules/roll-out';
import { must, run } from '../../scripts/command';
import { agentRequests } from '../../test/docker/agent-view';
import { platformIn, resourcesOf, stack } from '../../test/docker/fixture';
import { endpointOf, evaluate } from '../../test/e2e/support/broker';
import { frugalImages } from '../../test/e2e/support/test-images';
import { connect, drain, publish } from '../../test/e2e/support/traffic';

const NAME = `e2e-left-${process.pid}`;
const SUBNET = '172.31.84.0/24';
const NODES = [1, 2, 3].map((n) => `${NAME}-${n}`) as [string, string, string];
const [FIRST, SECOND, THIRD] = NODES;
const BIN = '/opt/brokers/bin';

const { rabbitmq: IMAGE, rabbitmqVersion: SERIES } = frugalImages();
/** The same image, tagged as the previous series, from which an upgrade is possible. */
const EARLIER = { image: `${NAME}:4.2`, series: '4.2' };

/** Describes a cluster of this many nodes for the agent, with a local image and fixed secrets. */
function declared(nodes: number, { image, series } = { image: IMAGE, series: SERIES }): AgentGroup {
  const synthesised = stack();
  const platform = platformIn(synthesised, SUBNET);
  new RabbitMqCluster(synthesised, NAME, { platform, hosts: nodes, version: RabbitMqVersion.of(series) });
  const [request] = agentRequests(resourcesOf(synthesised));
  if (request === undefined) throw new Error('there is no group');
  const hosts = request.hosts.map((host) => ({
    ...host,
    services: host.services.map((each) => ({
      ...each,
      settings: { ...each.settings, image },
      secrets: each.secrets.map((secret) => ({ ...secret, value: `test-${secret.name}` })),
    })),
  }));
  return {
    ...request,
    hosts,
    network: NAME,
    labels: { [NAME]: 'test' },
  };
}

/** Rolls the cluster out to three nodes. Resolves to the output of the roll-out. */
async function rolledOut(what?: typeof EARLIER): Promise<string> {
  const said: string[] = [];
  const print = (line: string): void => void said.push(line);
  await rollOut(groupControl(new DockerCommand(), declared(3, what)), {
    print,
    now: () => Date.now(),
    pause,
  });
  return said.join('\n');
}

/** Removes all nodes but the first, as a deploy with one node does. */
const shrink = (engine: Engine = new DockerCommand()): Promise<void> => leave(engine, declared(1), NODES);

/** Stops before the containers are removed, as if the deploy had been killed. */
class KilledAfterLeaving extends DockerCommand {
  public override run(
    args: readonly string[],
    ...rest: [(string | Buffer)?, number?]
  ): Promise<CommandResult> {
    if (args[0] === 'stop' || args[0] === 'rm') throw new Error('killed');
    return super.run(args, ...rest);
  }
}

const ctl = (host: string, ...command: readonly string[]): Promise<string> =>
  must('docker', 'exec', host, `${BIN}/rabbitmq-cli`, 'rabbitmqctl', '--quiet', ...command);
const script = (host: string, name: string, ...args: readonly string[]): ReturnType<typeof run> =>
  run('docker', ['exec', host, `${BIN}/${name}`, ...args]);
const isNoted = async (host: string): Promise<boolean> =>
  (await run('docker', ['exec', host, 'test', '-e', '/run/brokers/unapplied'])).code === 0;

/** Declares a durable queue whose leader is on `host`. */
function declareQueue(host: string, name: string, type: string): Promise<string> {
  const kind = `[{<<"x-queue-type">>, longstr, <<"${type}">>}]`;
  const resource = `{resource, <<"/">>, queue, <<"${name}">>}`;
  return evaluate(host, `rabbit_amqqueue:declare(${resource}, true, false, ${kind}, none, <<"test">>), ok.`);
}

/** Hosts on which queue `name` has members. */
async function membersOf(name: string): Promise<readonly string[]> {
  const queue = `{ok, Q} = rabbit_amqqueue:lookup({resource, <<"/">>, queue, <<"${name}">>})`;
  const found = await evaluate(FIRST, `${queue}, rabbit_amqqueue:info(Q, [members]).`);
  return NODES.filter((host) => found.includes(`rabbit@${host}`));
}

async function nodesOfCluster(): Promise<readonly string[]> {
  const nodes = await evaluate(FIRST, 'rabbit_nodes:all().');
  return NODES.filter((host) => nodes.includes(`rabbit@${host}`));
}

beforeAll(async () => {
  await must('docker', 'network', 'create', '--subnet', SUBNET, NAME);
  const rename = `sed -i 's/{vsn, *"[0-9.]*"}/{vsn,"4.2.9"}/' "$(find / -xdev -name rabbit.app)"`;
  const dockerfile = `FROM ${IMAGE}\nRUN ${rename}\n`;
  await must(
    'sh',
    '-c',
    `printf %s "$0" | DOCKER_BUILDKIT=0 docker build --tag ${EARLIER.image} -`,
    dockerfile,
  );
  await rolledOut(EARLIER);
  await declareQueue(FIRST, 'events', 'stream');
  await declareQueue(FIRST, 'orders', 'quorum');
  await declareQueue(SECOND, 'beside', 'classic');
});

afterAll(async () => {
  await run('docker', ['rm', '--force', '--volumes', ...NODES]);
  await run('docker', ['volume', 'rm', ...NODES.map((host) => `${host}-data`)]);
  await must('docker', 'network', 'rm', NAME);
  await must('docker', 'rmi', EARLIER.image);
});

it('a later series replaces one node at a time, while the others stay healthy', async () => {
  const said = await rolledOut();
  expect(said).not.toContain('unhealthy');
  const steps = said.match(/^\S+: (replaced|healthy)/gm);
  expect(steps).toEqual(NODES.flatMap((host) => [`${host}: replaced`, `${host}: healthy`]));
});

it('a node in maintenance may stop while the others have a majority, and only then', async () => {
  expect(await script(THIRD, 'rabbitmq-node', 'drain')).toMatchObject({ code: 0, output: '' });
  expect(await script(THIRD, 'rabbitmq-node', 'may-stop')).toMatchObject({ code: 0, output: '' });
  await ctl(SECOND, 'stop_app');
  const { code, output } = await script(THIRD, 'rabbitmq-node', 'may-stop');
  expect({ code, output }).toEqual({
    code: 75,
    output: expect.stringMatching(/ would lose its majority: a member on another node is not up/) as string,
  });
  await ctl(SECOND, 'start_app');
  await must('docker', 'exec', THIRD, 'rabbitmq-upgrade', 'revive');
});

it('three nodes take a queue more while five are declared, two of which never came', async () => {
  const queue = {
    name: 'more',
    vhost: '/',
    durable: true,
    auto_delete: false,
    arguments: { 'x-queue-type': 'quorum' },
  };
  const steps = [
    'saved=$(mktemp -d)',
    'cp /etc/brokers/cluster /etc/rabbitmq/definitions.json "$saved"',
    `trap 'cp "$saved/cluster" /etc/brokers; cp "$saved/definitions.json" /etc/rabbitmq' EXIT`,
    `printf 'rabbit@${NAME}-%s\\n' 4 5 >>/etc/brokers/cluster`,
    'echo "$0" >/etc/rabbitmq/definitions.json',
    `${BIN}/rabbitmq-node`,
    'reload',
  ];
  const text = await must('docker', 'exec', FIRST, 'cat', '/etc/rabbitmq/definitions.json');
  const declared = JSON.parse(text) as { queues: object[] };
  declared.queues.push(queue);
  await must('docker', 'exec', FIRST, 'sh', '-euc', steps.join('\n'), JSON.stringify(declared));
  expect(await membersOf('more')).toEqual(NODES);
});

describe('nodes that leave a cluster', () => {
  it('are all asked before the first one goes', async () => {
    const access = {
      administrator_name: 'administrator',
      administrator_password: 'test-administrator-password',
    };
    const connection = connect({ ...access, amqp_endpoint: await endpointOf(FIRST) });
    await publish(connection, 'beside', 1);
    await expect(shrink()).rejects.toThrow(
      `${THIRD} cannot leave ${NAME}: ${SECOND} still holds 1 messages of classic queue beside in vhost /: consume or move them first`,
    );
    expect(await nodesOfCluster()).toEqual(NODES);
    expect(await membersOf('orders')).toEqual(NODES);
    expect([await isNoted(SECOND), await isNoted(THIRD)]).toEqual([false, false]);
    expect((await drain(connection, 'beside', 1)).size).toBe(1);
    await connection.close();
  });

  it('come back as new ones when the deploy ends before their containers do', async () => {
    await expect(shrink(new KilledAfterLeaving())).rejects.toThrow('killed');
    expect(await nodesOfCluster()).toEqual([FIRST]);
    expect([await membersOf('orders'), await membersOf('events')]).toEqual([[FIRST], [FIRST]]);

    const said = await rolledOut();
    expect(said).toContain(`${SECOND}: restarting (rabbitmq)`);
    expect(await nodesOfCluster()).toEqual(NODES);
    expect([await membersOf('orders'), await membersOf('events')]).toEqual([NODES, NODES]);
    expect([await isNoted(SECOND), await isNoted(THIRD)]).toEqual([false, false]);
  });

  it('go one after the other, also where a deploy that was killed has begun with it', async () => {
    const both = await Promise.all([1, 2].map(() => script(FIRST, 'rabbitmq-leave', THIRD, SECOND)));
    expect(both.map(({ output }) => output.trim()).sort()).toEqual([
      `${THIRD} has left the cluster`,
      `${THIRD} is not a member any more`,
    ]);
    await shrink();
    expect(await nodesOfCluster()).toEqual([FIRST]);
    expect((await run('docker', ['inspect', SECOND, THIRD])).code).not.toBe(0);
  });
});
