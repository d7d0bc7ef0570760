import { ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually } from '../../../scripts/command';
import { load } from '../../../scripts/load';

const VERSION = '1.73.3';

/** `rclone serve s3` with the bucket `backups`. */
export class S3Service {
  /** @param asksForKeys whether the service requires its access keys */
  public static async create(address: string, asksForKeys = true): Promise<S3Service> {
    const service = new S3Service(address, asksForKeys);
    const { unpack } = await load<{
      unpack: (name: string, version: string, directory: string) => Promise<unknown>;
    }>('conda-forge');
    await unpack('rclone', VERSION, join(service.folder, 'rclone'));
    mkdirSync(service.bucket, { recursive: true });
    await service.start();
    return service;
  }

  public readonly accessKeyId = randomBytes(8).toString('hex');
  public readonly secretAccessKey = randomBytes(16).toString('hex');
  public readonly url: string;
  /** The folder that holds the files of the bucket. */
  public readonly bucket: string;
  private readonly folder = mkdtempSync(join(tmpdir(), 'brokers-s3-'));
  private server: ChildProcess | undefined;

  private constructor(
    private readonly address: string,
    private readonly asksForKeys: boolean,
  ) {
    this.url = `http://${address}`;
    this.bucket = join(this.folder, 'data/backups');
  }

  public async start(): Promise<void> {
    const words = ['serve', 's3', join(this.folder, 'data'), `--addr=${this.address}`];
    const keys = { RCLONE_AUTH_KEY: `"${this.accessKeyId},${this.secretAccessKey}"` };
    const env = { HOME: this.folder, ...(this.asksForKeys && keys) };
    this.server = spawn(join(this.folder, 'rclone/bin/rclone'), words, { env, stdio: 'ignore' });
    await eventually('the S3 service', 30, () => fetch(this.url));
  }

  public async stop(): Promise<void> {
    if (this.server?.kill('SIGKILL') === true) await once(this.server, 'close');
    this.server = undefined;
  }

  public async remove(): Promise<void> {
    await this.stop();
    rmSync(this.folder, { recursive: true });
  }
}
