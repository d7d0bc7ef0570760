import { randomUUID } from 'node:crypto';
import { defined } from '../../../lib/core/model/options';
import { eventually } from '../../../scripts/command';
import { Ledger } from '../checker/ledger';
import { ClientProcess, ZooKeeperLogin } from './client-process';

const GROUP = 'writers';
const WRITERS = 2;
const WRITES_PER_SECOND = 10;
const PATIENCE_SECONDS = 120;

/** Counts what became of steady traffic. */
export interface TrafficResult {
  readonly acknowledged: number;
  /** Acknowledged nodes that the ensemble lacks in the end. */
  readonly lost: number;
  /** Longest time between two acknowledgements of one writer. */
  readonly longestWaitSeconds: number;
}

/** Numbered nodes that are created while a test changes an ensemble. The user must be allowed to create below `/`. */
export class ZooKeeperTraffic {
  private readonly run = randomUUID().slice(0, 8);
  private readonly ledger = new Ledger({
    publishers: Array.from({ length: WRITERS }, () => ({ group: GROUP })),
    consumers: [{ group: 'reader', audience: 'all' }],
  });
  private readonly clients: ClientProcess;

  private constructor(private readonly login: ZooKeeperLogin) {
    this.clients = new ClientProcess(login, {
      sent: (id) => {
        this.ledger.record({ kind: 'sent', at: performance.now(), ...id });
      },
      confirmed: (id) => {
        this.ledger.record({ kind: 'confirmed', at: performance.now(), ...id });
      },
      delivered: (consumer, id, redelivered) => {
        this.ledger.record({ kind: 'delivered', at: performance.now(), consumer, ...id, redelivered });
      },
    });
    for (let number = 0; number < WRITERS; number++)
      this.clients.tell('write', number, this.run, login.servers, WRITES_PER_SECOND);
  }

  /** Starts the traffic, and waits for an acknowledgement to each writer. @throws Error with the client's log */
  public static async start(login: ZooKeeperLogin): Promise<ZooKeeperTraffic> {
    const traffic = new ZooKeeperTraffic(login);
    await traffic.flows().catch(async (error: unknown) => {
      await traffic.clients.close();
      throw error;
    });
    return traffic;
  }

  /**
   * Waits for one more acknowledgement to each writer, then reads all nodes back. Ends the client.
   * @param servers to read from, e.g. those that an ensemble has kept
   */
  public async stop(servers = this.login.servers): Promise<TrafficResult> {
    try {
      await this.flows();
      this.ledger.record({ kind: 'publishing ends', at: performance.now() });
      this.clients.tell('finish');
      await eventually('the last acknowledgements', PATIENCE_SECONDS, () =>
        Promise.resolve(this.ledger.findings().unconfirmed === 0 ? true : undefined),
      );
      const error = await this.clients.job('read', 0, this.run, servers);
      if (error !== undefined) throw new Error(error);
    } finally {
      await this.clients.close();
    }
    const { confirmed, lost, calm } = this.ledger.findings();
    return { acknowledged: confirmed, lost, longestWaitSeconds: Math.round(calm.get(GROUP) ?? 0) / 1000 };
  }

  private flows(): Promise<true> {
    const since = performance.now();
    return eventually('an acknowledgement to each writer', PATIENCE_SECONDS, () =>
      this.ledger.lastConfirms.every((time) => time > since)
        ? Promise.resolve(true)
        : Promise.reject(new Error(this.clients.log)),
    );
  }
}

/** Logs in, and creates, reads and deletes a node. An error is the client's, e.g. `AuthFailedException: …`. */
export async function roundTrip(login: ZooKeeperLogin): Promise<{ readonly error?: string }> {
  const clients = new ClientProcess(login);
  const error = await clients.job('exchange', login.servers);
  await clients.close();
  return defined({ error });
}
