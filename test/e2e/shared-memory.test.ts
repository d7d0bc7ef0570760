import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { must } from '../../scripts/command';
import { ROOT } from '../../scripts/load';
import type { DefaultsSettings } from './apps/defaults';
import { startsDuring } from './support/containers';
import { Deployment } from './support/deployment';
import { EarlierVersion } from './support/earlier-version';
import { frugalImages } from './support/test-images';

/** The last release in which each broker assumes the whole machine. */
const COMMIT = '2523aad6';
const PROGRAM = 'test/e2e/apps/defaults';
const PREFIX = 'e2e-share';
const HOSTS = [1, 2, 3].map((number) => `${PREFIX}-it-${number}`);
const [FIRST = ''] = HOSTS;
const MIB = 2 ** 20;
const deployment = new Deployment<DefaultsSettings>({
  prefix: PREFIX,
  subnet: '172.31.97.0/24',
  image: frugalImages().rabbitmq,
  clusters: { it: 3 },
  platform: {},
});
let earlier: EarlierVersion | undefined;
let machineMiB: number;

function evaluate(host: string, expression: string): Promise<string> {
  return must('docker', 'exec', host, '/opt/brokers/bin/rabbitmq-eval', expression);
}

/** Expects the watermark and the free disk limit of a broker with `memoryMiB`. */
async function expectMemory(hosts: readonly string[], memoryMiB: number): Promise<void> {
  for (const host of hosts) {
    const limits = 'vm_memory_monitor:get_memory_limit(), rabbit_disk_monitor:get_disk_free_limit()';
    const [watermark = 0, disk = 0] = JSON.parse(await evaluate(host, `[${limits}].`)) as number[];
    expect(watermark / MIB, host).toBeCloseTo(0.6 * Math.floor(memoryMiB), -1);
    expect(disk / MIB, host).toBeCloseTo(Math.floor(memoryMiB), -1);
  }
}

beforeAll(async () => {
  machineMiB = Math.floor(Number(await must('docker', 'info', '--format={{.MemTotal}}')) / MIB);
  earlier = await EarlierVersion.at(COMMIT, { program: `${PROGRAM}.ts` });
  deployment.use(earlier.compiled(PROGRAM));
  await deployment.mustApply();
  deployment.use(join(ROOT, 'dist', `${PROGRAM}.js`));
});

afterAll(async () => {
  await deployment.remove();
  earlier?.remove();
});

it('an upgrade divides the memory of the engine, and restarts each broker at most once', async () => {
  await expectMemory(HOSTS, machineMiB);
  const started = await startsDuring(HOSTS, () => deployment.mustApply());
  await expectMemory(HOSTS, machineMiB / 3);
  expect(started).toEqual([...new Set(started)]);
});

it('another cluster gets a share too, and restarts no broker', async () => {
  expect(await startsDuring(HOSTS, () => deployment.outputOf({ clusters: { it: 3, other: 1 } }))).toEqual([]);
  await expectMemory([...HOSTS, `${PREFIX}-other-1`], machineMiB / 4);
  expect(await deployment.command('status')).toMatchObject({ code: 0 });
});

it('a share that would block the publishers of a broker is rejected', async () => {
  await evaluate(FIRST, `persistent_term:put(ballast, binary:copy(<<1>>, ${400 * MIB})).`);
  const memoryMiB = { other: machineMiB - 3 * 512 };
  expect(await deployment.errorOf({ memoryMiB })).toMatch(
    /memoryWatermark would fall to 307 MiB with 512 MiB of memory, its share .* memoryWatermark: \{ absoluteMiB: \d+ \}/,
  );
  await expectMemory(HOSTS, machineMiB / 4);
});

it('a share that is too small for the write-ahead log restarts the brokers', async () => {
  await evaluate(
    FIRST,
    'persistent_term:erase(ballast), [garbage_collect(Each) || Each <- processes()], ok.',
  );
  expect(await startsDuring(HOSTS, () => deployment.mustApply())).toEqual(HOSTS);
  await expectMemory(HOSTS, 512);
  const logBytes = await evaluate(FIRST, 'maps:get(wal_max_size_bytes, ra_system:fetch(quorum_queues)).');
  expect(Number(logBytes)).toBe(32 * MIB);
});

it('a broker that remains alone gets the whole machine, without a restart', async () => {
  expect(await startsDuring([FIRST], () => deployment.outputOf({ clusters: { it: 1 } }))).toEqual([]);
  await expectMemory([FIRST], machineMiB);
});
