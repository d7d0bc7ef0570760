import { setTimeout as pause } from 'node:timers/promises';
import { Observer } from '../checker/clients';
import { formatId, parseId } from '../checker/message-id';
import { ITrafficClient } from './traffic';
import { paced } from './pace';

/**
 * A low rate, because each message takes a few milliseconds of server CPU time from the change under test.
 */
const MESSAGES_PER_SECOND = 20;
const LOGGED_FAILURES = 10;

/** A session of a client library that reconnects by itself. */
export interface Session {
  /** Resolves when the message is acknowledged. */
  readonly send: (id: string) => Promise<unknown>;
  /** Lists the messages that the servers hold. @default the session consumes continuously instead */
  readonly readBack?: () => Promise<readonly string[]>;
  /** Closes the session without waiting for servers that are down. */
  readonly close: () => Promise<unknown>;
}

/** Sends one message after the other through a library in this process. */
export class NodeClient implements ITrafficClient {
  public readonly publishers = 1;
  private readonly failures: string[] = [];
  private state: 'sending' | 'finishing' | 'closed' = 'sending';
  private session: Session | undefined;
  private take: (id: string | undefined) => void = () => undefined;

  /** @param open connects, and passes each message that it consumes to `take` */
  public constructor(private readonly open: (take: (id: string | undefined) => void) => Promise<Session>) {}

  public get log(): string {
    return this.failures.slice(-LOGGED_FAILURES).join('; ');
  }

  public async start(run: string, observer: Observer): Promise<void> {
    this.take = (text) => {
      const id = parseId(run, text);
      if (id !== undefined) observer.delivered(0, id, false);
    };
    this.session = await this.open(this.take);
    void this.publish(this.session, run, observer);
  }

  public finish(): void {
    this.state = 'finishing';
  }

  public async readBack(): Promise<boolean> {
    const held = await this.session?.readBack?.();
    for (const id of held ?? []) this.take(id);
    return held !== undefined;
  }

  public async close(): Promise<void> {
    if (this.state === 'closed') return;
    this.state = 'closed';
    await this.session?.close();
  }

  private async publish({ send }: Session, run: string, observer: Observer): Promise<void> {
    let failed = false;
    for (let sequence = 0; this.state === 'sending' || (failed && this.state === 'finishing');) {
      const id = { publisher: 0, sequence };
      observer.sent(id);
      try {
        await send(formatId(run, id));
        observer.confirmed(id);
        sequence += 1;
        failed = false;
      } catch (error) {
        this.failures.push(`message ${sequence}: ${String(error)}`);
        failed = true;
      }
      await pause(1000 / paced(MESSAGES_PER_SECOND));
    }
  }
}
