/** Compares everyday work on three servers with an Ansible playbook. */
import { Connection } from 'rabbitmq-client';
import { load } from '../scripts/load';
import { Servers } from '../simulator/lib';
import { rabbitMqClient } from '../test/e2e/traffic/rabbitmq';
import { Traffic } from '../test/e2e/traffic/traffic';
import { timeRounds } from './alternation';
import { BenchError, must } from './command';
import { deployPrograms } from './machine';
import { PREFIX, SERVERS_SUBNET } from './names';
import { Playbook } from './playbook/playbook';
import { ISide, Workload } from './playbook/side';
import { Stack } from './playbook/stack';
import { Measurement, Part, ratio } from './report';

/** The steps, with the most that each may take of the playbook's time. */
const TARGETS = {
  'first deploy': 1.25,
  preview: 0.45,
  'deploy without changes': 0.45,
  'one more queue': 0.8,
  'one more user': 0.8,
  'rolling restart': 1,
} as const;
type Step = keyof typeof TARGETS;
type Times = Readonly<Record<Step | 'longest wait in the restart', readonly number[]>>;

const ROUNDS = 3;
const USER = 'user-1';
const listNames = (kind: string, length: number): string[] =>
  Array.from({ length }, (_, index) => `${kind}-${index + 1}`);
const FIRST: Workload = {
  users: listNames('user', 20),
  queues: listNames('queue', 50),
  consumerTimeout: 1_800_000,
};
const METHOD = [
  'Each side gets three new simulated Debian servers, and declares 20 users and 50 bound quorum queues, without TLS. The restart changes `consumer_timeout` under numbered traffic.',
  "The playbook in `bench/playbook` uses pipelining and persistent connections, installs Debian's package, and imports one file of definitions when that changes. It waits for a spare replica, drains and rebalances in a restart.",
  "It does not check the servers, the new configuration or the cluster's id, takes no lock, sets no firewall, finds no drift in the broker, and deletes nothing that was removed. The deploy does all that. Its servers have Docker, and its image is already built.",
];

/** @throws BenchError if a step fails, or the restart loses a message */
export async function measureServers(say: (line: string) => void): Promise<Part> {
  const tools = await load<{ provideAnsible(): Promise<string> }>('python-tools');
  const programs = await tools.provideAnsible();
  const measure = async (name: string, create: (servers: Servers) => ISide): Promise<Times> => {
    const times = await onBareServers(create);
    for (const [step, values] of Object.entries(times))
      say(`  ${name}, ${step}: ${values.map((each) => each.toFixed(1)).join(', ')} s`);
    return times;
  };
  const sides = {
    cdktf: await measure('cdktf', (servers) => new Stack(servers)),
    playbook: await measure('playbook', (servers) => new Playbook(servers, programs, false)),
    Mitogen: await measure('Mitogen', (servers) => new Playbook(servers, programs, true)),
  };
  const ansible = /core (\S+)\]/.exec(await must(`${programs}/ansible-playbook`, ['--version']))?.[1];
  return {
    title: 'Servers',
    method: METHOD,
    programs: [
      ...(await deployPrograms()).filter((each) => !each.startsWith('HAProxy')),
      `ansible-core ${ansible}`,
    ],
    measurements: Object.entries(sides).flatMap(([side, times]) =>
      Object.entries(times).map(([step, values]): Measurement => ({
        what: `${side}: ${step}`,
        unit: 's',
        values,
      })),
    ),
    figures: (Object.keys(TARGETS) as Step[]).flatMap((step) => [
      ratio(`${step}: cdktf / playbook`, sides.cdktf[step], sides.playbook[step], { atMost: TARGETS[step] }),
      ratio(`${step}: cdktf / Mitogen`, sides.cdktf[step], sides.Mitogen[step]),
    ]),
    remarks: ['The servers share the CPUs of the computer that deploys, and keep their images in memory.'],
  };
}

async function onBareServers(create: (servers: Servers) => ISide): Promise<Times> {
  const servers = await Servers.start(`${PREFIX}servers`, SERVERS_SUBNET);
  const side = create(servers);
  try {
    return await timeSteps(
      side,
      servers.logins.map((login) => `${login.split('@')[1]}:5672`),
    );
  } finally {
    side.remove();
    await servers.remove();
  }
}

async function timeSteps(side: ISide, hosts: readonly string[]): Promise<Times> {
  let workload = FIRST;
  const change = (rounds: number, describe: () => Partial<Workload>): Promise<readonly number[]> =>
    timeRounds(rounds, () => side.deploy((workload = { ...workload, ...describe() })));
  const times = {
    'first deploy': await change(1, () => ({})),
    preview: await timeRounds(ROUNDS, () => side.preview(workload)),
    'deploy without changes': await change(ROUNDS, () => ({})),
    'one more queue': await change(ROUNDS, () => ({
      queues: listNames('queue', workload.queues.length + 1),
    })),
    'one more user': await change(ROUNDS, () => ({ users: listNames('user', workload.users.length + 1) })),
  };
  const password = await side.readPassword();
  await assertDeclared(new Connection({ hosts: [...hosts], username: USER, password }), workload);
  const access = { amqp_endpoint: hosts.join(), administrator_name: USER, administrator_password: password };
  const traffic = await Traffic.start(rabbitMqClient(access, 'queue-1'));
  const restart = await change(1, () => ({ consumerTimeout: 600_000 })).catch(async (error: unknown) => {
    await traffic.stop();
    throw error;
  });
  const { lost, longestWaitSeconds } = await traffic.stop();
  if (lost.length > 0) throw new BenchError(`${lost.length} confirmed messages were lost`);
  return { ...times, 'rolling restart': restart, 'longest wait in the restart': [longestWaitSeconds] };
}

async function assertDeclared(connection: Connection, { queues }: Workload): Promise<void> {
  try {
    for (const queue of queues) await connection.queueDeclare({ queue, passive: true });
  } finally {
    await connection.close();
  }
}
