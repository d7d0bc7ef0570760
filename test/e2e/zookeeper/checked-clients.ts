import {
  ConsumerGroup,
  IClientMaker,
  IConsumer,
  IPublisher,
  Observer,
  PublisherGroup,
} from '../checker/clients';
import { ClientProcess, ZooKeeperLogin } from './client-process';

const WRITES_PER_SECOND = 25;

/** The publishers of this group open a session on the next server after each failure, without the library's pauses. */
export const PROBES = 'probes';

/** Clients of a run of the checker, all in one Java process. A message is a node, and a consumer reads them all once. */
export class ZooKeeperClients implements IClientMaker {
  private process: ClientProcess | undefined;
  private working = 0;
  /** Publishers that wait for a confirm. */
  private readonly waiting = new Set<number>();

  public constructor(private readonly login: ZooKeeperLogin) {}

  public publisher(run: string, number: number, group: PublisherGroup, observer: Observer): IPublisher {
    const { site, messagesPerSecond = WRITES_PER_SECOND } = group;
    const work = [group.group === PROBES ? 'probe' : 'write', number, run, site.endpoints.join(',')];
    const { start, stop } = this.worker([...work, messagesPerSecond], observer);
    const isWaiting = (): boolean => this.waiting.has(number);
    return {
      publish: start,
      finish: () => this.process?.tell('finish'),
      get finished() {
        return !isWaiting();
      },
      stop,
    };
  }

  public consumer(run: string, number: number, { site }: ConsumerGroup, observer: Observer): IConsumer {
    const { start, stop } = this.worker(['read', number, run, site.endpoints.join(',')], observer);
    return { consume: start, stop };
  }

  /** The process starts with the first client, and ends when the last one stops. */
  private worker(
    work: readonly (string | number)[],
    observer: Observer,
  ): { readonly start: () => Promise<void>; readonly stop: () => void } {
    let stopped = false;
    this.working += 1;
    return {
      start: async () => {
        const process = (this.process ??= new ClientProcess(this.login, this.watching(observer)));
        process.tell(...work);
        const code = await process.ended;
        if (code !== 0) throw new Error(`the clients ended with ${code}: ${process.log}`);
      },
      stop: () => {
        if (!stopped) this.working -= 1;
        stopped = true;
        if (this.working === 0) void this.process?.close();
      },
    };
  }

  private watching(observer: Observer): Observer {
    return {
      ...observer,
      sent: (id) => {
        this.waiting.add(id.publisher);
        observer.sent(id);
      },
      confirmed: (id) => {
        this.waiting.delete(id.publisher);
        observer.confirmed(id);
      },
    };
  }
}
