/** Reads the CPU time of the benchmark's containers from their cgroups. */
import { must } from './command';
import { PREFIX } from './names';

/** Prints the CPU time of its container in milliseconds, with cgroups v1 or v2. */
export const PRINT_CPU_TIME = `cd /sys/fs/cgroup
cat cpu.stat cpuacct/cpuacct.usage | awk '$1 == "usage_usec" { printf "%.0f\\n", $2 / 1e3 } NF == 1 { printf "%.0f\\n", $1 / 1e6 }'`;

/** Returns the milliseconds that each kind of container has used since its start. */
export async function readCpuTimes<Kind extends string>(
  kinds: Readonly<Record<Kind, RegExp>>,
): Promise<Record<Kind, number>> {
  const names = (await must('docker', ['ps', `--filter=name=^${PREFIX}`, '--format={{.Names}}'])).split('\n');
  const read = async (name: string): Promise<number> =>
    Number(await must('docker', ['exec', name, 'sh', '-c', `{ ${PRINT_CPU_TIME}; } 2>/dev/null`]));
  const sums = Object.entries<RegExp>(kinds).map(async ([kind, pattern]) => {
    const times = await Promise.all(names.filter((name) => pattern.test(name)).map(read));
    return [kind, times.reduce((sum, time) => sum + time, 0)] as const;
  });
  return Object.fromEntries(await Promise.all(sums)) as Record<Kind, number>;
}
