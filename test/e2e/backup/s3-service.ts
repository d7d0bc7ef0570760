import { ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually } from '../../../scripts/command';
import { load } from '../../../scripts/load';
import { Authority } from '../../command/certificates/authority';

const VERSION = '1.73.3';

/** `rclone serve s3` with the bucket `backups`. */
export class S3Service {
  /**
   * Starts a service with TLS, whose certificate comes from a new CA that nothing trusts.
   * Call `remove` before the network of `address` is removed.
   *
   * @param address `IP:PORT` of this computer. Simulated servers reach
   *   `${servers.network.gateway}:19000`
   * @example
   * const s3 = await S3Service.createWithTls(`${servers.network.gateway}:19000`);
   * writeFileSync(join(project, 'ca.pem'), s3.authority);
   * const to = { kind: 's3', endpoint: s3.url, bucket: 'backups', authority: 'ca.pem' };
   * process.env.TF_VAR_backup_access_key_id = s3.accessKeyId;
   * process.env.TF_VAR_backup_secret_access_key = s3.secretAccessKey;
   */
  public static createWithTls(address: string): Promise<S3Service> {
    return new S3Service(address, true, true).install();
  }

  /** @param asksForKeys whether the service requires its access keys */
  public static create(address: string, asksForKeys = true): Promise<S3Service> {
    return new S3Service(address, asksForKeys, false).install();
  }

  public readonly accessKeyId = randomBytes(8).toString('hex');
  public readonly secretAccessKey = randomBytes(16).toString('hex');
  public readonly url: string;
  /** The folder that holds the files of the bucket. */
  public readonly bucket: string;
  /** The certificate of the CA, in PEM format. Is empty without TLS. */
  public readonly authority: string = '';
  private readonly folder = mkdtempSync(join(tmpdir(), 'brokers-s3-'));
  private server: ChildProcess | undefined;

  private constructor(
    private readonly address: string,
    private readonly asksForKeys: boolean,
    hasTls: boolean,
  ) {
    this.url = `${hasTls ? 'https' : 'http'}://${address}`;
    this.bucket = join(this.folder, 'data/backups');
    if (!hasTls) return;
    const signer = new Authority('Company CA');
    const { cert, key } = signer.issue('s3', `IP:${new URL(this.url).hostname}`);
    signer.remove();
    this.authority = signer.certificate;
    writeFileSync(join(this.folder, 'tls.pem'), `${cert}${key}`);
  }

  /** @param options further options of `rclone serve s3` */
  public async start(...options: readonly string[]): Promise<void> {
    const words = ['serve', 's3', join(this.folder, 'data'), `--addr=${this.address}`, ...options];
    const pem = join(this.folder, 'tls.pem');
    if (this.authority !== '') words.push(`--cert=${pem}`, `--key=${pem}`);
    const keys = { RCLONE_AUTH_KEY: `"${this.accessKeyId},${this.secretAccessKey}"` };
    const env = { HOME: this.folder, ...(this.asksForKeys && keys) };
    this.server = spawn(join(this.folder, 'rclone/bin/rclone'), words, { env, stdio: 'ignore' });
    // With TLS, it answers plain HTTP with an error page.
    await eventually('the S3 service', 30, () => fetch(`http://${this.address}`));
  }

  public async stop(): Promise<void> {
    if (this.server?.kill('SIGKILL') === true) await once(this.server, 'close');
    this.server = undefined;
  }

  public async remove(): Promise<void> {
    await this.stop();
    rmSync(this.folder, { recursive: true });
  }

  private async install(): Promise<this> {
    const { unpack } = await load<{
      unpack: (name: string, version: string, directory: string) => Promise<unknown>;
    }>('conda-forge');
    await unpack('rclone', VERSION, join(this.folder, 'rclone'));
    mkdirSync(this.bucket, { recursive: true });
    await this.start();
    return this;
  }
}
