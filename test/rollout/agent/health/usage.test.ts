import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { omitUndefined } from '../../../../lib/core/model/options/options';
import { nodeScript } from '../../../../lib/core/node/script';
import { Usage } from '../../../../lib/rollout/agent/health/service-status';
import { usageCommand, usageIn } from '../../../../lib/rollout/agent/health/usage';
import { AGENT_GROUP } from '../../../docker/fake-engine';

const MIB = 1024 * 1024;
const CGROUPS = {
  v1: (limitMiB?: number) => ({
    'memory/memory.stat': `total_rss ${86 * MIB}`,
    'memory/memory.limit_in_bytes': limitMiB === undefined ? '9223372036854771712' : String(limitMiB * MIB),
  }),
  v2: (limitMiB?: number) => ({
    'memory.stat': `anon ${86 * MIB}`,
    'memory.max': limitMiB === undefined ? 'max' : String(limitMiB * MIB),
  }),
};

/** What the code declares, and what the container has. */
interface Memory {
  readonly declaredLimitMiB?: number;
  readonly reservedMiB?: number;
  readonly runningLimitMiB?: number;
  /** The code declares 300. */
  readonly runningHeapMiB?: number;
  readonly hasDeclaredFiles?: boolean;
}

/** Runs the command on this computer, with `cgroup` as the files of /sys/fs/cgroup. */
function measure(cgroup: Readonly<Record<string, string>>, memory: Memory): Usage | undefined {
  const folder = mkdtempSync(join(tmpdir(), 'cgroup-'));
  onTestFinished(() => {
    rmSync(folder, { recursive: true });
  });
  for (const [path, text] of Object.entries(cgroup)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), `${text}\n`);
  }
  const service = AGENT_GROUP.hosts[0]?.services[0];
  assert(service);
  const { declaredLimitMiB, reservedMiB, runningHeapMiB = 300, hasDeclaredFiles = true } = memory;
  const environment = { HEAP_MIB: '300', ROLE: 'only in the code' };
  const declared = {
    ...service,
    settings: {
      ...service.settings,
      environment,
      volumes: {},
      ...omitUndefined({ memoryMiB: declaredLimitMiB }),
    },
    ...omitUndefined({ reservedMemoryMiB: reservedMiB }),
  };
  const script = nodeScript('container-usage').text.replaceAll('/sys/fs/cgroup', folder);
  const args = ['-c', script, ...usageCommand(declared)];
  const env = { PATH: process.env['PATH'], HEAP_MIB: String(runningHeapMiB) };
  const printed = execFileSync('sh', args, { encoding: 'utf8', env, stdio: 'pipe' });
  return usageIn(printed, declared, hasDeclaredFiles).memory;
}

describe.each(Object.entries(CGROUPS))('the memory limit in the status, with cgroup %s', (_, filesOf) => {
  it.each<[string, Memory, number | undefined]>([
    ["is the container's while the code has another", { declaredLimitMiB: 900, runningLimitMiB: 700 }, 700],
    ["is the container's if only that has one", { reservedMiB: 512, runningLimitMiB: 700 }, 700],
    ['is absent if only the code has one', { declaredLimitMiB: 900 }, undefined],
    ['is the reserved memory without a hard limit', { reservedMiB: 512 }, 512],
    ['is absent while the heap differs', { reservedMiB: 512, runningHeapMiB: 3000 }, undefined],
    ['is absent while the files differ', { reservedMiB: 512, hasDeclaredFiles: false }, undefined],
  ])('%s', (_title, memory, limitMiB) => {
    expect(measure(filesOf(memory.runningLimitMiB), memory)).toEqual({ usedMiB: 86, limitMiB });
  });
});
