/** RabbitMQ's PerfTest from Maven Central. */
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { BenchError, must, run } from './command';
import { ROOT } from './names';

export const PERF_TEST_VERSION = '2.22.1';
/** The start of each run is not counted, because the JVM's JIT compiler is still warming up. */
const WARM_UP_SECONDS = 8;
const MEASURED_SECONDS = 15;
/** One connection per broker, so that every balancing algorithm gives each broker the same share. */
const CONNECTIONS_A_SIDE = 3;
const COPY_PLUGIN = 'org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies';

/** Describes PerfTest's workload for the report. */
export const LOAD =
  `${CONNECTIONS_A_SIDE} publishers and ${CONNECTIONS_A_SIDE} consumers, persistent messages of 1000 bytes, at most 200 unconfirmed per publisher, prefetch 500, ` +
  `${MEASURED_SECONDS} s per run after a warm-up of ${WARM_UP_SECONDS} s`;

/** Where and how PerfTest connects. */
export interface Target {
  readonly host: string;
  readonly port: number;
  readonly user: string;
  readonly password: string;
  /** A queue that exists and is empty. */
  readonly queue: string;
}

/** Downloads PerfTest once and returns the folder with its JARs. @throws BenchError without Java or Maven */
export async function fetchPerfTest(): Promise<string> {
  const directory = join(ROOT, '.setup/perf-test', PERF_TEST_VERSION);
  for (const program of ['java', 'mvn']) {
    if (program === 'mvn' && existsSync(directory)) continue;
    if ((await run(program, ['-version'])).code !== 0) {
      throw new BenchError(
        'This benchmark uses RabbitMQ PerfTest, which needs Java 11 or newer and Maven on PATH: install them, e.g. with `apt-get install default-jdk-headless maven`.',
      );
    }
  }
  if (existsSync(directory)) return directory;
  const unfinished = `${directory}.new`;
  rmSync(unfinished, { recursive: true, force: true });
  mkdirSync(unfinished, { recursive: true });
  await must('mvn', [
    '--batch-mode',
    '--quiet',
    '--file',
    join(ROOT, 'bench/perf-test/pom.xml'),
    COPY_PLUGIN,
    `-DoutputDirectory=${unfinished}`,
    '-DincludeScope=runtime',
  ]);
  renameSync(unfinished, directory);
  return directory;
}

/**
 * Publishes and consumes through `target` as fast as possible. Returns messages per second: the mean of the
 * publishers' confirm rate and the consumers' receive rate.
 */
export async function runPerfTest(archives: string, target: Target, directory: string): Promise<number> {
  const file = join(directory, 'perf-test.csv');
  const args = [...load(target.queue), '--output-file', file];
  await executePerfTest(archives, target, args, WARM_UP_SECONDS + MEASURED_SECONDS + 60);
  const rate = meanRate(readFileSync(file, 'utf8'), WARM_UP_SECONDS);
  rmSync(file);
  return rate;
}

/** Runs PerfTest with `args` until it ends. @throws BenchError if it fails */
export async function executePerfTest(
  archives: string,
  target: Omit<Target, 'queue'>,
  args: readonly string[],
  timeoutSeconds: number,
): Promise<void> {
  const login = [target.user, target.password].map(encodeURIComponent).join(':');
  const { code, output } = await run(
    'java',
    ['-cp', join(archives, '*'), 'com.rabbitmq.perf.PerfTest', ...args],
    {
      // PerfTest also reads options from environment variables with this prefix. As an argument, the password
      // would be visible in the process list.
      env: {
        RABBITMQ_PERF_TEST_ENV_PREFIX: 'BENCH_',
        BENCH_URI: `amqp://${login}@${target.host}:${target.port}/%2F`,
      },
      timeoutSeconds,
    },
  );
  if (code !== 0) {
    const words = output.replaceAll(target.password, '…').trim().split('\n').slice(-10).join('\n');
    throw new BenchError(`PerfTest failed against ${target.host}:\n${words}`);
  }
}

/**
 * Returns the mean of confirmed and received messages per second from PerfTest's CSV, which has one line per
 * interval. Only intervals that begin after `warmUpSeconds` count.
 * @throws BenchError when there is no such interval, or a column is missing
 */
export function meanRate(csv: string, warmUpSeconds: number): number {
  const [header = '', ...lines] = csv.trim().split('\n');
  const names = header.split(',');
  const [time, confirmed, received] = ['time (s)', 'confirmed (msg/s)', 'received (msg/s)'].map((name) => {
    const column = names.indexOf(name);
    if (column === -1) throw new BenchError(`PerfTest writes no column "${name}" but ${header}`);
    return lines.map((line) => Number(line.split(',')[column]));
  }) as [number[], number[], number[]];
  let messages = 0;
  let seconds = 0;
  for (const [index, end] of time.entries()) {
    const start = time[index - 1] ?? 0;
    if (start < warmUpSeconds) continue;
    messages += ((confirmed[index] ?? 0) + (received[index] ?? 0)) * 0.5 * (end - start);
    seconds += end - start;
  }
  if (seconds === 0) throw new BenchError(`PerfTest has measured nothing after ${warmUpSeconds} s`);
  return messages / seconds;
}

function load(queue: string): string[] {
  return [
    ['--predeclared'],
    ['--exchange', ''],
    ['--routing-key', queue],
    ['--queue', queue],
    ['--producers', String(CONNECTIONS_A_SIDE)],
    ['--consumers', String(CONNECTIONS_A_SIDE)],
    ['--flag', 'persistent'],
    ['--size', '1000'],
    ['--confirm', '200'],
    ['--qos', '500'],
    ['--multi-ack-every', '100'],
    ['--time', String(WARM_UP_SECONDS + MEASURED_SECONDS)],
  ].flat();
}
