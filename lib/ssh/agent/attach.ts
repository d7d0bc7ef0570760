import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { Transform, TransformCallback, Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { DRAIN_MILLISECONDS } from './process';

/** Passes on the bytes that follow a marker. */
export class AfterMarker extends Transform {
  /** Buffers everything that arrives before the marker. */
  public held: Buffer | undefined = Buffer.alloc(0);

  public constructor(private readonly marker: string) {
    super();
  }

  public override _transform(chunk: Buffer, _: BufferEncoding, done: TransformCallback): void {
    if (this.held === undefined) {
      done(null, chunk);
      return;
    }
    const bytes = Buffer.concat([this.held, chunk]);
    const start = bytes.indexOf(this.marker);
    this.held = start < 0 ? bytes : undefined;
    done(null, start < 0 ? undefined : bytes.subarray(start + Buffer.byteLength(this.marker)));
  }
}

/**
 * Runs `ssh` on the streams of this process, and resolves to its exit code. Drops what the login and `ssh`
 * print before `marker`, unless the command never starts.
 */
export async function attachSsh(args: readonly string[], marker: string): Promise<number> {
  const child = spawn('ssh', args, { stdio: ['inherit', 'pipe', 'pipe'] });
  const [stdout, stderr] = [new AfterMarker(marker), new AfterMarker(marker)];
  const copy = (from: NodeJS.ReadableStream, filter: AfterMarker, to: Writable): Promise<void> =>
    // A reader such as `head` may close its pipe early. The exit code of `ssh` reports that.
    pipeline(from, filter, to, { end: false }).catch(() => undefined);
  const errors = copy(child.stderr, stderr, process.stderr);
  await Promise.all([once(child, 'exit'), copy(child.stdout, stdout, process.stdout)]);
  const draining = setInterval(() => {
    if (!process.stderr.writableNeedDrain) child.stderr.destroy();
  }, DRAIN_MILLISECONDS);
  await errors;
  clearInterval(draining);
  if (stdout.held !== undefined)
    process.stderr.write(Buffer.concat([stdout.held, stderr.held ?? Buffer.alloc(0)]));
  return child.exitCode ?? 1;
}
