import { cpus } from 'node:os';
import { setTimeout } from 'node:timers/promises';
import { eventually, must } from '../../scripts/command';
import { engineImages } from '../../scripts/engine-images';
import { CheckProps } from '../../test/e2e/checker/check';
import { Fault } from '../../test/e2e/checker/fault';
import { Target } from '../../test/e2e/checker/host-faults';
import { addressOf, cut, TOOLS_IMAGE } from '../../test/e2e/checker/network-cut';
import { pick } from '../../test/e2e/checker/schedule';
import { ClusterState, KafkaAdmin } from '../../test/e2e/kafka/administration';
import { KafkaLogin } from '../../test/e2e/kafka/client-process';
import { KafkaClients, TRANSACTIONS } from '../../test/e2e/kafka/kafka-clients';

const TOPIC = 'orders';
const DISK = '/var/lib/kafka';
/** The controller of host N has the id 100 + N, and its broker the id N. */
const CONTROLLER_IDS = 100;
const NUMBERS = [1, 2, 3];
const CALM_SHARE = 0.4;

/**
 * Delays `fault` until the CPUs have spare capacity, for at most a minute. Servers that have just started use
 * a lot of CPU time for JIT compilation, and all hosts share the same CPUs.
 */
export function whenCalm(fault: Fault): Fault {
  return {
    ...fault,
    aim: async (draw) => {
      await eventually('idle cores', 60, async () => (await idleShare()) > CALM_SHARE || undefined).catch(
        () => undefined,
      );
      return fault.aim(draw);
    },
  };
}

/** Measures the share of idle CPU time over two seconds. */
async function idleShare(): Promise<number> {
  const idle = (): number => cpus().reduce((sum, { times }) => sum + times.idle, 0) / cpus().length;
  const before = idle();
  await setTimeout(2000);
  return (idle() - before) / 2000;
}

/** Adapts the stack `kafka` with three hosts to the checker. */
export class CheckedKafka {
  /** The containers that hold the hosts' IP addresses. */
  public readonly hosts: readonly string[];
  public readonly brokers: readonly string[];
  public readonly controllers: readonly string[];
  public readonly clients: KafkaClients;
  public readonly admin: KafkaAdmin;

  /** @param name the name of the cluster */
  public constructor(
    private readonly name: string,
    application: KafkaLogin,
    administrator: KafkaLogin,
  ) {
    this.hosts = NUMBERS.map((number) => `${name}-${number}`);
    this.brokers = this.hosts.map((host) => `${host}-broker`);
    this.controllers = this.hosts.map((host) => `${host}-controller`);
    this.clients = new KafkaClients(application, TOPIC);
    this.admin = new KafkaAdmin(administrator);
  }

  /**
   * Describes the clients of a check: a publisher for each partition, one of transactions, and two consumer
   * groups. The second group starts after the last fault, so it shows what the brokers have kept.
   */
  public workload(
    messagesPerSecond: number,
  ): Pick<
    CheckProps,
    'programs' | 'clients' | 'publishers' | 'consumers' | 'whole' | 'healSeconds' | 'quietSeconds'
  > {
    // The clients have their credentials already.
    const site = { endpoints: [], username: '', password: '' };
    return {
      programs: ['Kafka 4.4.0'],
      clients: this.clients,
      publishers: [
        { group: 'publishers', site, count: 3, routingKey: TOPIC, messagesPerSecond },
        { group: TRANSACTIONS, site, count: 1, routingKey: TOPIC, messagesPerSecond: 4 },
      ],
      consumers: [
        { group: 'consumers', site, count: 2, queue: TOPIC },
        { group: 'latecomers', site, count: 1, queue: TOPIC, audience: 'late', start: 'after publishing' },
      ],
      whole: () => this.admin.whole(),
      // Six Java processes may restart, on the same cores as the clients.
      healSeconds: 180,
      quietSeconds: 45,
    };
  }

  /** Selects a broker that leads one of the publishers' partitions. */
  public readonly leader: Target = async (draw) =>
    `${this.name}-${pick(leadersIn(await this.state()), draw)}-broker`;

  public readonly activeController: Target = async () =>
    `${this.name}-${activeIn(await this.state())}-controller`;

  /** Isolates a host whose broker leads a partition from the other hosts, and by default from the clients. */
  public cutOff(name: string, controller: 'active' | 'standby', { keepsClients = false } = {}): Fault {
    return cut(name, async (draw) => {
      const active = activeIn(await this.state());
      const number =
        controller === 'active'
          ? active
          : pick(
              NUMBERS.filter((each) => each !== active),
              draw,
            );
      await this.letLead(number);
      const host = `${this.name}-${number}`;
      const others = await Promise.all(
        this.hosts.filter((each) => each !== host).map((each) => addressOf(each)),
      );
      // Clients on the Docker host connect from the gateway address.
      const format = '--format={{range .NetworkSettings.Networks}}{{.Gateway}}{{end}}';
      return {
        hosts: [host],
        from: [...others, ...(keepsClients ? [] : [await must('docker', 'inspect', format, host)])],
        isolated: [host],
      };
    });
  }

  /** Fills the disk of a broker that leads a partition. Refuses a disk of 1 GiB or more, which may be shared. */
  public fillDisk(name: string, number: number): Fault {
    const broker = `${this.name}-${number}-broker`;
    const onDisk = [
      'docker',
      'run',
      '--rm',
      '--network=none',
      `--volumes-from=${broker}`,
      TOOLS_IMAGE,
    ] as const;
    const isSmall = `[ $(($(stat -f -c '%b * %S' ${DISK}))) -lt ${2 ** 30} ]`;
    const fill = `${isSmall} && ! head -c 1G /dev/zero >${DISK}/full`;
    return {
      name,
      holdSeconds: [15, 20],
      aim: async () => {
        await this.letLead(number);
        return {
          target: broker,
          inject: [{ command: [...onDisk, 'sh', '-c', fill] }],
          heal: [{ command: [...onDisk, 'rm', '-f', `${DISK}/full`] }],
        };
      },
    };
  }

  /**
   * Waits until a broker leads one of the publishers' partitions. Leaders accumulate on the brokers that have
   * been running the longest.
   */
  private async letLead(number: number): Promise<void> {
    await eventually(`broker ${number} leads`, 60, async () => {
      if (leadersIn(await this.admin.state()).includes(number)) return true;
      await this.admin.electPreferredLeaders();
      return undefined;
    });
  }

  private state(): Promise<ClusterState> {
    return eventually('the state of the cluster', 60, () => this.admin.state());
  }
}

/** Kills a server and empties its disk, so that it restarts as if on a new disk. */
export function loseDisk(name: string, target: Target): Fault {
  return {
    name,
    holdSeconds: [1, 4],
    aim: async (draw) => {
      const server = await target(draw);
      const options = ['--rm', '--network=none', `--volumes-from=${server}`, '--entrypoint=find'];
      return {
        target: server,
        inject: [
          { command: ['docker', 'kill', '--signal', 'KILL', server], doneAlready: /is not running/ },
          {
            command: ['docker', 'run', ...options, engineImages().kafka, DISK, '-mindepth', '1', '-delete'],
          },
        ],
        heal: [{ command: ['docker', 'start', server] }],
      };
    },
  };
}

function leadersIn({ partitions }: ClusterState): number[] {
  return partitions.filter(({ topic }) => topic === TOPIC).map(({ leader }) => leader);
}

/** Number of the host with the active controller. */
function activeIn({ voters }: ClusterState): number {
  return (voters.find(({ leads }) => leads)?.id ?? 0) - CONTROLLER_IDS;
}
