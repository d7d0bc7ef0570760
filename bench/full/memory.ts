/** Watches the memory of the servers, and the containers that run out of it. */
import { spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { PREFIX } from '../names';
import { CLUSTER } from './program';

const SAMPLE_MILLISECONDS = 500;
const EVENTS = ['start', 'die', 'oom'].map((event) => `--filter=event=${event}`);
const FORMAT = '--format={{.Action}} {{.Actor.Attributes.name}} {{.Actor.ID}} {{.Actor.Attributes.exitCode}}';

/** Reads the MiB of a cgroup's processes, without the page cache, from `memory.stat` of version 1 or 2. */
export function parseMemoryMiB(stat: string): number {
  return Number(/^(?:total_rss|anon) (\d+)$/m.exec(stat)?.[1]) / 2 ** 20;
}

/** Sees the containers that start after its construction. The engine must run on this machine. */
export class MemoryWatch {
  /** The containers in which the kernel has killed a process, once for each kill. */
  public readonly kills: string[] = [];
  /** The `memory.stat` of each server. */
  private readonly files = new Map<string, string>();
  private peakMiB = 0;
  private readonly events = spawn('docker', ['events', ...EVENTS, FORMAT], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  private readonly timer = setInterval(() => {
    this.peakMiB = Math.max(this.peakMiB, this.readLargestMiB());
  }, SAMPLE_MILLISECONDS);

  public constructor(servers: RegExp, log: (line: string) => void) {
    createInterface({ input: this.events.stdout }).on('line', (line) => {
      const [action, name = '', id = '', code] = line.split(' ');
      if (!name.startsWith(PREFIX)) return;
      log(`container ${name}: ${action === 'die' ? `exit code ${code}` : action}`);
      if (action === 'oom') this.kills.push(name);
      const file = name.startsWith(CLUSTER) && servers.test(name) ? findStatFile(id) : undefined;
      if (file !== undefined) this.files.set(name, file);
    });
  }

  /** Returns the most memory that one server has used since the last call, or NaN if that is unknown. */
  public takePeakMiB(): number {
    const peak = Math.max(this.peakMiB, this.readLargestMiB());
    this.peakMiB = 0;
    return peak || Number.NaN;
  }

  public close(): void {
    clearInterval(this.timer);
    this.events.kill();
  }

  private readLargestMiB(): number {
    const sizes = [...this.files.values()].map((file) => {
      try {
        return parseMemoryMiB(readFileSync(file, 'utf8'));
      } catch {
        // A container that has stopped has no cgroup.
        return 0;
      }
    });
    return Math.max(0, ...sizes);
  }
}

/** Tries both versions of cgroups, with both of Docker's drivers. */
function findStatFile(id: string): string | undefined {
  return ['/sys/fs/cgroup', '/sys/fs/cgroup/memory']
    .flatMap((root) => [`${root}/docker/${id}`, `${root}/system.slice/docker-${id}.scope`])
    .map((folder) => `${folder}/memory.stat`)
    .find((file) => existsSync(file));
}
