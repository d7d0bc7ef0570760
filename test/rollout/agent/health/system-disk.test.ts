import { execFileSync } from 'node:child_process';
import { nodeScript } from '../../../../lib/core/node/script';
import { parseSystemDisk, warnOfSystemDisks } from '../../../../lib/rollout/agent/health/system-disk';

const [ROOMY, FULL] = ['40960000 4096000 36864000 10%', '40960000 39936000 1024000 98%'];

/** Runs a script whose `df` prints `disks`. */
function measure(name: string, args: readonly string[], disks: readonly string[]): string {
  const df = `df() { echo heading; printf 'device %s /\\n' '${disks.join("' '")}'; }`;
  const script = `${df}\nsystemctl() { echo ActiveState=failed; }\njournalctl() { :; }\n${nodeScript(name).text}`;
  return execFileSync('bash', ['-c', script, name, ...args], { encoding: 'utf8' });
}

it.each(['container-usage', 'machine-unit-state'])('%s reports the fullest system disk', (name) => {
  expect(parseSystemDisk(measure(name, [''], [ROOMY, FULL]))).toEqual({ usedMiB: 39_000, limitMiB: 40_000 });
});

it.each([
  [ROOMY, 0],
  [FULL, 1],
])('the reporter tells the data disk %s from a system disk of the same size', (data, isSame) => {
  expect(measure('reporter', ['system-disk', '/data'], [data, FULL, ROOMY]).trim().split('\n')).toEqual([
    'brokers_system_disk_used_bytes 40894464000',
    'brokers_system_disk_free_bytes 1048576000',
    `brokers_data_on_system_disk ${isSame}`,
  ]);
});

it('warns once per host from 90%, with the fix', () => {
  const use = (host: string, usedMiB: number) => ({ host, systemDisk: { usedMiB, limitMiB: 100 } });
  const services = [use('a', 89), { host: 'b' }, use('b', 90), use('b', 90), { host: 'c' }];
  expect(warnOfSystemDisks(services)).toEqual([
    expect.stringMatching(/^b: the system disk is 90% full.*delete old logs/),
  ]);
});
