/** Measures what monitoring costs: in throughput, and in the size of a scrape. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { BenchError, must } from './command';
import { Deployment, Outputs } from './deployment';
import { sweep } from './engine';
import { brokerPrograms } from './machine';
import { api, createQueue, target } from './measured-queue';
import { PREFIX } from './names';
import { fetchPerfTest, LOAD, PERF_TEST_VERSION, runPerfTest } from './perf-test';
import { Part, ratio } from './report';

const ROUNDS = 7;
const QUEUES = 2000;
/** Long enough for three scrapes. */
const SCRAPES_MILLISECONDS = 35_000;
/** Sends the signal $0 to the reporter process of a container. */
const SIGNAL_REPORTER = `for each in /proc/[0-9]*; do
  if tr '\\0' ' ' <"$each/cmdline" | grep -q '^/bin/bash /opt/brokers/bin/reporter run'; then kill "-$0" "\${each#/proc/}"; fi
done 2>/dev/null; true`;

interface MonitoringOutputs extends Outputs {
  readonly dashboard_url: string;
  readonly monitoring_password: string;
}

/** @throws BenchError without Java or Maven, or when something does not become healthy */
export async function measureMonitoring(say: (line: string) => void): Promise<Part> {
  const archives = await fetchPerfTest();
  const directory = mkdtempSync(join(tmpdir(), 'brokers-bench-'));
  const deployment = new Deployment('monitoring-app');
  try {
    await sweep();
    await deployment.deploy();
    const outputs = await deployment.outputs<MonitoringOutputs>();
    const [front = ''] = outputs.amqp_endpoint.split(':');
    const rates = { with: [] as number[], without: [] as number[] };
    for (let round = 0; round < ROUNDS; round++) {
      for (const way of round % 2 === 0 ? (['with', 'without'] as const) : (['without', 'with'] as const)) {
        await createQueue(outputs);
        if (way === 'without') await freezeMonitoring(true);
        const rate = await runPerfTest(archives, target(outputs, front), directory);
        if (way === 'without') await freezeMonitoring(false);
        rates[way].push(rate);
        say(`  round ${round + 1}: ${way} monitoring ${rate.toFixed(0)} messages/s`);
      }
    }
    say(`  declaring ${QUEUES} queues`);
    return await part(rates.with, rates.without, await scrapeSizes(outputs));
  } finally {
    await sweep();
    deployment.remove();
    rmSync(directory, { recursive: true, force: true });
  }
}

async function part(
  watched: readonly number[],
  alone: readonly number[],
  sizes: readonly number[],
): Promise<Part> {
  return {
    title: 'Monitoring',
    method: [
      `RabbitMQ PerfTest through the proxies against a quorum queue on three brokers: ${LOAD}.`,
      'Without monitoring, the monitoring host, the exporters and the reporters are paused. The order of the two variants alternates.',
      `Then the cluster gets ${QUEUES} quorum queues, and VictoriaMetrics reports the uncompressed size of one scrape of each broker.`,
    ],
    programs: [...(await brokerPrograms()), `PerfTest ${PERF_TEST_VERSION}`],
    measurements: [
      { what: 'with monitoring', unit: 'messages/s', values: watched },
      { what: 'without monitoring', unit: 'messages/s', values: alone },
      { what: 'scrape of one broker', unit: 'bytes', values: sizes },
    ],
    figures: [
      ratio('monitoring: throughput with / without', watched, alone, { atLeast: 0.97 }),
      { what: 'monitoring: largest scrape, MB', value: Math.max(...sizes) / 1e6, bound: { atMost: 1 } },
    ],
    remarks: ['The monitoring host shares the cores of the brokers and of the client here.'],
  };
}

async function freezeMonitoring(isFrozen: boolean): Promise<void> {
  const names = (await must('docker', ['ps', `--filter=name=^${PREFIX}`, '--format={{.Names}}'])).split('\n');
  const own = names.filter((name) => name.startsWith(`${PREFIX}monitoring-1-`) || name.endsWith('-exporter'));
  await must('docker', [isFrozen ? 'pause' : 'unpause', ...own]);
  for (const name of names.filter((each) => /-(orders|front)-\d$/.test(each)))
    await must('docker', ['exec', name, 'sh', '-c', SIGNAL_REPORTER, isFrozen ? 'STOP' : 'CONT']);
}

/** Resolves to the size in bytes of one scrape of each broker. */
async function scrapeSizes(outputs: MonitoringOutputs): Promise<readonly number[]> {
  const queue = {
    durable: true,
    arguments: { 'x-queue-type': 'quorum', 'x-queue-leader-locator': 'balanced' },
  };
  for (let number = 1; number <= QUEUES; number++) {
    const { ok, status } = await api(outputs, 'PUT', queue, `orders.${number}`);
    if (!ok) throw new BenchError(`queue ${number} could not be declared: the broker answered ${status}`);
  }
  await setTimeout(SCRAPES_MILLISECONDS);
  const query = 'sum by (host) (max_over_time(scrape_response_size_bytes{service="rabbitmq"}[30s]))';
  const response = await fetch(
    new URL(`/api/v1/query?query=${encodeURIComponent(query)}`, outputs.dashboard_url),
    {
      headers: {
        authorization: `Basic ${btoa(`${outputs.administrator_name}:${outputs.monitoring_password}`)}`,
      },
    },
  );
  const { data } = (await response.json()) as { data: { result: readonly { value: readonly string[] }[] } };
  if (data.result.length === 0) throw new BenchError('VictoriaMetrics has scraped no broker');
  return data.result.map(({ value }) => Number(value[1]));
}
