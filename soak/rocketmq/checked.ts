import { engineImages } from '../../scripts/engine-images';
import { eventually, must } from '../../scripts/command';
import { CheckProps } from '../../test/e2e/checker/check';
import { Fault } from '../../test/e2e/checker/fault';
import { Target } from '../../test/e2e/checker/host-faults';
import { coverLog, LOG } from '../../test/e2e/rocketmq/covered-log';
import { RemotingClients } from '../../test/e2e/rocketmq/remoting-clients';
import { loginOf, RocketMqAccess } from '../../test/e2e/traffic/rocketmq';

const IMAGE = engineImages().rocketmq;
const TOPIC = 'orders';
/** A few dozen messages. */
const UNWRITTEN_BYTES = 16 * 1024;
const DATA = '/var/lib/rocketmq';
/**
 * A broker takes a few seconds to start. It first checks its disk usage a minute later, and then every 10 s.
 */
const LOOKS_AFTER_SECONDS = 75;

/**
 * Describes the clients of a check: four publishers, each of which uses only one queue, and two consumers.
 */
export function clientsOf(
  access: RocketMqAccess,
): Pick<CheckProps, 'programs' | 'clients' | 'publishers' | 'consumers' | 'healSeconds' | 'quietSeconds'> {
  const site = {
    endpoints: [access.remoting_endpoint],
    username: access.app_name,
    password: access.app_password,
  };
  return {
    programs: ['RocketMQ 5.5.1'],
    clients: new RemotingClients({ ...loginOf(access), endpoint: access.remoting_endpoint }),
    publishers: [{ group: 'publishers', site, count: 4, routingKey: TOPIC }],
    consumers: [{ group: 'consumers', site, count: 2, queue: TOPIC }],
    // Two Java processes per host restart, on the same cores as the clients.
    healSeconds: 240,
    // A consumer rebalances its queues every 20 s.
    quietSeconds: 45,
  };
}

/** Simulates a full disk, once the broker has begun to check it. */
export function fillDisk(name: string, target: Target): Fault {
  return {
    name,
    holdSeconds: [15, 20],
    aim: async (draw) => {
      const broker = await eventually('a broker looks at its disk', 2 * LOOKS_AFTER_SECONDS, async () => {
        const found = await target(draw);
        const started = await must('docker', 'inspect', '--format={{.State.StartedAt}}', found);
        return Date.now() - Date.parse(started.trim()) > 1000 * LOOKS_AFTER_SECONDS ? found : undefined;
      });
      return coverLog(broker, 1024);
    },
  };
}

/** Simulates a power cut of a broker, which loses the end of its log that was only in memory. */
export function cutPower(name: string, target: Target): Fault {
  const forget = [
    'import glob, os',
    `for path in sorted(glob.glob("${LOG}/*"), reverse=True):`,
    '  with open(path, "r+b") as file:',
    '    end = os.lseek(file.fileno(), 0, os.SEEK_HOLE)',
    '    if end:',
    `      file.seek(max(0, end - ${UNWRITTEN_BYTES}))`,
    `      file.write(bytes(min(end, ${UNWRITTEN_BYTES})))`,
    '      break',
  ].join('\n');
  return onDisk(name, target, ['python3', '-c', forget]);
}

/** Kills a broker and empties its disk, so that it restarts as if on a new disk. */
export function loseDisk(name: string, target: Target): Fault {
  return onDisk(name, target, ['find', DATA, '-mindepth', '1', '-delete']);
}

/** Kills a broker and runs `command` on its disk before it restarts. */
function onDisk(name: string, target: Target, command: readonly string[]): Fault {
  return {
    name,
    holdSeconds: [1, 4],
    aim: async (draw) => {
      const broker = await target(draw);
      const [program = '', ...words] = command;
      return {
        target: broker,
        inject: [
          { command: ['docker', 'kill', '--signal', 'KILL', broker], doneAlready: /is not running/ },
          {
            command: [
              ...(['docker', 'run', '--rm', '--network=none', `--volumes-from=${broker}`] as const),
              ...[`--entrypoint=${program}`, IMAGE, ...words],
            ],
          },
        ],
        heal: [{ command: ['docker', 'start', broker] }],
      };
    },
  };
}
