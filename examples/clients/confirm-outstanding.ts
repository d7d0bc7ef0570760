// Publisher confirms, asynchronously: messages are sent without waiting, and a table tracks the unconfirmed
// ones. This is the fastest way, but resent messages arrive out of order.
import { Connection } from 'rabbitmq-client';
import { connect, Message, messagesOfInput } from './connection';
import { FailoverPublisher } from './failover';

/** Callbacks for the outcome of each message. */
export interface Outcome {
  readonly confirmed: (id: string) => void;
  /** Called on timeout. The message may or may not be stored, so the caller must keep it. */
  readonly failed: (message: Message, error: unknown) => void;
}

/** Publishes without waiting for each confirm, but never has more than `window` messages outstanding. */
export class OutstandingPublisher {
  private readonly publisher: FailoverPublisher;
  private readonly table = new Map<string, Message>();
  private waiting: (() => void)[] = [];

  public constructor(
    connection: Connection,
    private readonly queue: string,
    private readonly window: number,
    private readonly outcome: Outcome,
  ) {
    this.publisher = new FailoverPublisher(connection);
  }

  /** The messages that were sent but not confirmed. Save these if the process has to exit now. */
  public get outstanding(): readonly Message[] {
    return [...this.table.values()];
  }

  /** Returns once the message is sent. Waits first if the window is full. */
  public async send(message: Message): Promise<void> {
    while (this.table.size >= this.window) await this.anyOutcome();
    this.table.set(message.id, message);
    void this.deliver(message);
  }

  /** Waits until nothing is outstanding. */
  public async close(): Promise<void> {
    while (this.table.size > 0) await this.anyOutcome();
    await this.publisher.close();
  }

  private async deliver(message: Message): Promise<void> {
    const { id, body } = message;
    try {
      await this.publisher.send({ routingKey: this.queue, messageId: id }, body);
      this.outcome.confirmed(id);
    } catch (error) {
      this.outcome.failed(message, error);
    }
    this.table.delete(id);
    for (const resume of this.waiting.splice(0)) resume();
  }

  private anyOutcome(): Promise<void> {
    return new Promise((resolve) => this.waiting.push(resolve));
  }
}

async function main(): Promise<void> {
  const connection = connect('confirm-outstanding');
  const publisher = new OutstandingPublisher(connection, 'shop.orders', 200, {
    confirmed: (id) => {
      console.log(`confirmed ${id}`);
    },
    failed: ({ id }, error) => {
      console.error(`not confirmed: ${id}: ${String(error)}`);
      process.exitCode = 1;
    },
  });
  for await (const message of messagesOfInput()) await publisher.send(message);
  await publisher.close();
  await connection.close();
}

if (require.main === module) void main();
