import { must } from '../../../scripts/command';
import { Fault, Step } from './fault';
import { Target } from './host-faults';

const EVALUATE = '/opt/brokers/bin/rabbitmq-eval';
/** A limit in bytes that is higher than the free space of any disk. */
const ABOVE_ANY = 1e15;

/** Waits for the alarm, because the broker checks its free disk space only every 0.1 to 10 s. */
const AWAIT_ALARM = [
  'Raised = fun() -> lists:any(fun({{resource_limit, disk, N}, _}) -> N =:= node(); (_) -> false end,',
  'rabbit_alarm:get_alarms()) end,',
  'Await = fun(_, 0) -> exit(no_disk_alarm);',
  '(Self, Left) -> case Raised() of true -> ok; false -> timer:sleep(100), Self(Self, Left - 1) end end,',
  'Await(Await, 200).',
].join(' ');

/**
 * Raises a disk alarm on one broker, which blocks all publishers of the cluster.
 *
 * The fault raises the free space limit instead of filling the disk. The broker only compares the two values,
 * so the effect is the same, and other programs that use the same disk cannot clear the alarm.
 */
export function diskAlarm(target: Target, holdSeconds: Fault['holdSeconds'] = [2, 5]): Fault {
  return {
    name: 'disk alarm',
    holdSeconds,
    aim: async (draw) => {
      const host = await target(draw);
      const inHost = (...command: string[]): Step => ({ command: ['docker', 'exec', host, ...command] });
      const before = await limitOf(host);
      return {
        target: host,
        inject: [inHost(EVALUATE, `${limitTo(ABOVE_ANY)}, ${AWAIT_ALARM}`)],
        heal: [inHost(EVALUATE, `${limitTo(before)}.`)],
      };
    },
  };
}

const limitTo = (bytes: number): string => `rabbit_disk_monitor:set_disk_free_limit(${bytes})`;

/** Returns the broker's free disk space limit in bytes. */
async function limitOf(host: string): Promise<number> {
  const expression = 'rabbit_disk_monitor:get_disk_free_limit().';
  const output = await must('docker', 'exec', host, EVALUATE, expression);
  const limit = Number(output.trim());
  if (!Number.isFinite(limit)) throw new Error(`${host} does not tell its disk limit: ${output}`);
  return limit;
}
