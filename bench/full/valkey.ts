/** Valkey with 2 GiB of keys, which a client keeps overwriting. */
import { createClient } from '@redis/client';
import { randomBytes, randomInt } from 'node:crypto';
import { setTimeout } from 'node:timers/promises';
import { Hosts } from '../../test/e2e/recovery/hosts';
import { ITrafficClient, Traffic } from '../../test/e2e/traffic/traffic';
import { valkeyClient } from '../../test/e2e/traffic/valkey';
import { ask, Login } from '../../test/e2e/valkey/replication';
import { assertNotInterrupted, BenchError } from '../command';
import { Cluster, retry } from './cluster';
import { createRollingChange } from './operations';
import { formatScaled, FullProduct, IWorkload, Operation, scale } from './product';
import { PAIR } from './program';

const [KEYS, VALUE_BYTES, WRITES_PER_SECOND] = [2_150_000, 1000, 5000];
const MEMORY_MIB = 6144;
const [FILL_BATCH, BATCHES_PER_SECOND] = [2000, 10];
/** Keeps the keys apart from those of the numbered traffic, so that they can be counted. */
const DATABASE = 1;

export const VALKEY: FullProduct = {
  title: 'Valkey',
  kind: 'valkey',
  props: { memoryMiB: MEMORY_MIB },
  lines: [
    PAIR,
    "new brokers.Backup(stack, 'backup', { of: [cluster], to: brokers.Backup.folder(`${__dirname}/backups`), key: brokers.Secret.fromFile(__filename).derive('key') });",
  ],
  endpoint: "pair.endpoint('primary')",
  servers: /-server$/,
  gigabytes: (KEYS * VALUE_BYTES) / 1e9,
  items: KEYS,
  describe: (factor) => [
    `Three servers with \`memoryMiB: ${MEMORY_MIB}\` hold ${formatScaled(KEYS, factor)} random values of 1 kB. A client overwrites ${formatScaled(WRITES_PER_SECOND, factor)} random keys a second, through a HAProxy pair.`,
    '`valkey-benchmark` is not used, because it gives all keys the same value, which a backup would compress.',
    "The failover kills the primary's host, and starts it again when writes have resumed. Numbered writes are confirmed with `WAIT 1`.",
  ],
  createWorkload: async (cluster) => {
    // With a recent backup, no scheduled one starts during a measurement.
    await cluster.runCommand('backup', 'now');
    return new ValkeyWorkload(cluster, await cluster.findHosts());
  },
};

/** A connection that reconnects, and rejects commands meanwhile. */
interface Writer {
  /** Gives the keys with these numbers random values. Resolves to the number of replicas that have them. */
  readonly write: (keys: readonly number[], replicas: number) => Promise<number>;
  readonly close: () => void;
}

class ValkeyWorkload implements IWorkload {
  public readonly operations: readonly Operation[];
  private readonly login: Required<Omit<Login, 'ca'>>;
  private keys = 0;
  private load: { readonly writer: Writer; readonly started: number; written: number } | undefined;

  public constructor(
    private readonly cluster: Cluster,
    private readonly hosts: Hosts,
  ) {
    const { endpoint, user, password } = cluster.readAccess();
    const [host = '', port] = endpoint.split(':');
    this.login = { host, port: Number(port), username: user, password };
    this.operations = [
      createRollingChange(cluster, (revision) => ({ settings: { 'tcp-backlog': 4096 - revision } })),
      { name: 'failover', run: (traffic) => this.failOver(traffic) },
      { name: 'backup', run: () => cluster.runCommand('backup', 'now') },
    ];
  }

  public async fill(share: number): Promise<number> {
    const writer = await this.connect();
    try {
      while (this.keys < scale(KEYS, share)) {
        assertNotInterrupted();
        const length = Math.min(FILL_BATCH, scale(KEYS, share) - this.keys);
        const keys = Array.from({ length }, (_, index) => this.keys + index);
        await retry(async () => {
          if ((await writer.write(keys, 2)) < 2) throw new BenchError('the replicas do not follow');
        });
        this.keys += length;
      }
    } finally {
      writer.close();
    }
    return this.keys;
  }

  public async count(): Promise<number> {
    const info = String(await ask(this.login, 'INFO', 'keyspace'));
    return Number(new RegExp(`db${DATABASE}:keys=(\\d+)`).exec(info)?.[1] ?? 0);
  }

  public createTrafficClient(): ITrafficClient {
    return valkeyClient(this.login, 'replica');
  }

  public async startLoad(share: number): Promise<void> {
    const load = { writer: await this.connect(), started: performance.now(), written: 0 };
    const length = scale(WRITES_PER_SECOND / BATCHES_PER_SECOND, share);
    const overwrite = async (): Promise<void> => {
      for (let due = performance.now(); this.load === load;) {
        const keys = Array.from({ length }, () => randomInt(this.keys));
        load.written += await load.writer.write(keys, 0).then(
          () => length,
          () => 0,
        );
        // After a pause, it makes up for one second at most.
        due = Math.max(due + 1000 / BATCHES_PER_SECOND, performance.now() - 1000);
        await setTimeout(Math.max(due - performance.now(), 1));
      }
    };
    this.load = load;
    void overwrite();
  }

  public stopLoad(): string | undefined {
    if (this.load === undefined) return undefined;
    const { writer, started, written } = this.load;
    this.load = undefined;
    writer.close();
    const seconds = (performance.now() - started) / 1000;
    return `the client wrote ${((written * VALUE_BYTES) / 1e6 / seconds).toFixed(1)} MB/s on average`;
  }

  private async failOver(traffic: Traffic): Promise<void> {
    const { addresses } = this.cluster.readAccess();
    const roles = await Promise.all(addresses.map((host) => ask({ ...this.login, host }, 'ROLE')));
    const primary = this.hosts.names[roles.findIndex((role) => String(role).startsWith('master'))];
    if (primary === undefined) throw new BenchError('no server is the primary');
    await this.hosts.kill(primary);
    await traffic.goesOn().finally(() => this.hosts.start([primary]));
    await this.cluster.awaitHealthy();
  }

  private async connect(): Promise<Writer> {
    const { host, port, ...user } = this.login;
    const socket = { host, port, reconnectStrategy: 100 };
    const client = createClient({ ...user, socket, database: DATABASE, disableOfflineQueue: true });
    await client.on('error', () => undefined).connect();
    return {
      write: async (keys, replicas) => {
        const values = randomBytes(keys.length * VALUE_BYTES);
        const pairs = keys.flatMap((key, index) => [
          `key:${key}`,
          values.subarray(index * VALUE_BYTES, (index + 1) * VALUE_BYTES),
        ]);
        const [, copies] = await Promise.all([
          client.sendCommand(['MSET', ...pairs]),
          client.wait(replicas, 60_000),
        ]);
        return copies;
      },
      close: () => {
        client.destroy();
      },
    };
  }
}
