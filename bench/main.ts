/**
 * Measures the parts named in the arguments and prints the results. `--write` saves them in docs/figures.md.
 */
import { BenchError, Interrupted, watchSignals } from './command';
import { measureBackup } from './backup';
import { measureBoot } from './boot';
import { measureDayTwo } from './day-two';
import { measureDemo } from './demo';
import { measureDeploy } from './deploy';
import { measureDiff } from './diff';
import { saveResults } from './figures/page';
import { withBenchmark } from './figures/results';
import { KAFKA } from './full/kafka';
import { RABBITMQ } from './full/rabbitmq';
import { ROCKETMQ } from './full/rocketmq';
import { VALKEY } from './full/valkey';
import { measureFull } from './full/scenario';
import { measureIdle } from './idle';
import { measureKafka } from './kafka';
import { load, machine, quietLoad } from './machine';
import { measureMonitoring } from './monitoring';
import { measureNewcomer } from './newcomer';
import { measurePlans } from './plans';
import { measureProd } from './prod';
import { measureQueues } from './queues';
import { measureRedelivery } from './redelivery';
import { Figure, isKept, Part, partAsText } from './report';
import { measureRocketMq } from './rocketmq';
import { measureRocketMqFlush } from './rocketmq-flush';
import { measureIdleRocketMq } from './rocketmq-idle';
import { measureRolling } from './rolling';
import { measureServers } from './servers';
import { measureStatus, measureStatusOnEcs } from './status';
import { measureStatusOfProducts } from './status-products';
import { measureSynth } from './synth';
import { measureThroughput } from './throughput';
import { measureUsers } from './users';

const PARTS: Readonly<Record<string, (say: (line: string) => void, size: number) => Promise<Part>>> = {
  synth: measureSynth,
  prod: measureProd,
  plans: measurePlans,
  diff: measureDiff,
  status: measureStatus,
  'status-products': measureStatusOfProducts,
  'status-ecs': measureStatusOnEcs,
  queues: measureQueues,
  redelivery: measureRedelivery,
  deploy: measureDeploy,
  users: measureUsers,
  newcomer: measureNewcomer,
  demo: measureDemo,
  servers: measureServers,
  boot: measureBoot,
  'day-two': measureDayTwo,
  throughput: measureThroughput,
  monitoring: measureMonitoring,
  idle: measureIdle,
  backup: measureBackup,
  rocketmq: measureRocketMq,
  'rocketmq-flush': measureRocketMqFlush,
  'rocketmq-idle': measureIdleRocketMq,
  kafka: measureKafka,
  rolling: measureRolling,
  'full-valkey': (say, size) => measureFull(VALKEY, say, size),
  'full-rabbitmq': (say, size) => measureFull(RABBITMQ, say, size),
  'full-kafka': (say, size) => measureFull(KAFKA, say, size),
  'full-rocketmq': (say, size) => measureFull(ROCKETMQ, say, size),
};

async function main(args: readonly string[]): Promise<number> {
  const missed: Figure[] = [];
  const size = Number(args.find((each) => each.startsWith('--size='))?.split('=')[1] ?? 1);
  // Read the load average once, before the benchmark adds its own load.
  const before = load();
  for (const [name, measure] of Object.entries(PARTS).filter(([each]) => args.includes(each))) {
    console.log(`\nmeasuring ${name} on ${machine()}, load before ${before.toFixed(1)}`);
    if (before > quietLoad())
      console.log('  the machine is busy with something else: these figures will be unreliable');
    const part = await measure(console.log, size);
    console.log(`\n${partAsText(part)}\n  with ${part.programs.join(', ')}`);
    missed.push(...part.figures.filter((figure) => !isKept(figure)));
    if (args.includes('--write')) {
      const circumstances = {
        date: new Date().toISOString().slice(0, 10),
        command: `npm run bench -- --only ${name}${size === 1 ? '' : ` --size ${size}`}`,
        machine: machine(),
        load: before,
      };
      saveResults((results) => withBenchmark(results, part, circumstances));
    }
  }
  for (const { what, value } of missed) console.log(`\nmissed: ${what} is ${value.toFixed(3)}`);
  return missed.length === 0 ? 0 : 1;
}

watchSignals();
main(process.argv.slice(2)).then(
  (code) => {
    process.exitCode = code;
  },
  (error: unknown) => {
    console.error(error instanceof BenchError ? error.message : error);
    process.exitCode = error instanceof Interrupted ? error.exitCode : 1;
  },
);
