import { createClient } from '@redis/client';
import { eventually, must, run } from '../../../scripts/command';
import { stretched } from '../../../scripts/time-limit';
import { engineImages } from '../../../scripts/engine-images';
import { Deployment } from '../support/deployment';
import { frugalImages } from '../support/test-images';
import { ValkeyAppSettings } from '../apps/valkey-day-two';

/** Outputs of `test/e2e/apps/valkey-day-two.ts`. */
interface Outputs {
  readonly floating_address: string;
  readonly addresses: string;
  readonly [password: `${string}_password`]: string;
}

/** The address and credentials of a client. */
export interface Login {
  readonly host: string;
  readonly port: number;
  readonly username?: string;
  readonly password?: string;
  /** PEM of the CA that verifies the server. @default no TLS */
  readonly ca?: string;
}

/**
 * Sends one command on a new connection.
 * @throws Error if the server returns an error, or does not answer within 5 s
 */
export async function ask({ host, port, ca, ...user }: Login, ...command: string[]): Promise<unknown> {
  const limit = stretched(5000);
  const socket = {
    host,
    port,
    reconnectStrategy: false,
    connectTimeout: limit,
    socketTimeout: limit,
  } as const;
  const client = createClient({
    ...user,
    RESP: 2,
    socket: ca === undefined ? socket : { ...socket, tls: true, ca },
  });
  client.on('error', () => undefined);
  try {
    await client.connect();
    return await client.sendCommand(command);
  } finally {
    if (client.isOpen) client.destroy();
  }
}

/** A deployment of `test/e2e/apps/valkey-day-two.ts`. Hosts are given by their numbers. */
export class Replication extends Deployment<ValkeyAppSettings> {
  /** Name of the group, and of its primary. */
  public readonly name: string;

  public constructor(settings: Omit<ValkeyAppSettings, 'images'>) {
    super({ images: imagesWith(engineImages().valkey), ...settings }, 'valkey-day-two');
    this.name = `${settings.prefix}-valkey`;
  }

  /** Deploys with `settings` changed, and returns what was printed. @throws Error when the deploy fails */
  public async deployed(settings: Partial<ValkeyAppSettings> = {}): Promise<string> {
    this.change(settings);
    const { code, output } = await this.apply();
    if (code !== 0) throw new Error(output);
    return output;
  }

  /**
   * Deploys with `settings` changed, expects a failure, and returns the output.
   * @throws Error if the deploy succeeds
   */
  public async refused(settings: Partial<ValkeyAppSettings>): Promise<string> {
    this.change(settings);
    const { code, output } = await this.apply();
    if (code === 0) throw new Error(`the deploy did not fail:\n${output}`);
    return output.replace(/\s+/g, ' ');
  }

  /**
   * Returns the address and credentials for a connection through the HAProxy pair, or to the server of
   * `host`.
   */
  public async login(username: string, host?: number): Promise<Login> {
    const outputs = await this.outputs<Outputs>();
    const address = host === undefined ? outputs.floating_address : outputs.addresses.split(',')[host - 1];
    return { host: address ?? '', port: 6379, username, password: outputs[`${username}_password`] ?? '' };
  }

  public async hosts(): Promise<number[]> {
    return (await this.outputs<Outputs>()).addresses.split(',').map((_, index) => index + 1);
  }

  /** Returns the container names of `hosts`, by default of both the server and the sentinel. */
  public containers(hosts: readonly number[], roles: readonly string[] = ['server', 'sentinel']): string[] {
    return hosts.flatMap((host) => roles.map((role) => `${this.name}-${host}-${role}`));
  }

  /** Runs `valkey-node` in a container. Returns its output or error message. */
  public async tell(host: number, role: string, ...words: readonly string[]): Promise<string> {
    const command = ['/opt/brokers/bin/valkey-node', ...words];
    return (await run('docker', ['exec', ...this.containers([host], [role]), ...command])).output.trim();
  }

  /** Waits until the server of `host` gives `reason` for being unhealthy. */
  public says(host: number, reason: string, seconds = 60): Promise<string> {
    return eventually(reason, seconds, async () => {
      const told = await this.tell(host, 'server', 'ready');
      if (told.includes(reason)) return told;
      throw new Error(told);
    });
  }

  /** Lists the hosts whose servers report that they are the primary. */
  public async primaries(): Promise<number[]> {
    const found = await Promise.all(
      (await this.hosts()).map(async (host) => {
        const info = await ask(await this.login('administrator', host), 'INFO').catch(() => '');
        return String(info).includes('role:master') ? [host] : [];
      }),
    );
    return found.flat();
  }

  /** Waits until all servers and sentinels are ready. Resolves to the primary and the replicas. */
  public async whole(): Promise<{ readonly primary: number; readonly replicas: number[] }> {
    const hosts = await this.hosts();
    const ready = ['/opt/brokers/bin/valkey-node', 'ready', '--wait', '10'];
    for (const container of this.containers(hosts))
      await eventually(`${container} is ready`, 120, () => must('docker', 'exec', container, ...ready));
    const [primary = 0] = await this.primaries();
    return { primary, replicas: hosts.filter((host) => host !== primary) };
  }

  /** Empties the disks of a host whose containers have stopped. */
  public async loseDisks(host: number): Promise<void> {
    for (const container of this.containers([host])) {
      const options = ['--rm', '--network=none', `--volumes-from=${container}`, '--entrypoint=find'];
      const what = ['/var/lib/valkey', '-mindepth', '1', '-delete'];
      await must('docker', 'run', ...options, engineImages().valkey, ...what);
    }
  }
}

/** Names the images of a deployment whose servers and sentinels run `valkey`. */
export function imagesWith(valkey: string): ValkeyAppSettings['images'] {
  return { valkey, proxy: frugalImages().proxy };
}
