import { ConsumerGroup, PublisherGroup } from '../../test/e2e/checker/clients';
import { JavaClients } from '../../test/e2e/checker/java-clients';
import { Words } from '../../test/e2e/support/java-process';
import { ClientProcess, ZooKeeperLogin } from '../../test/e2e/zookeeper/client-process';

const WRITES_PER_SECOND = 25;

/**
 * The publishers of this group open a session on the next server after each failure, without the library's
 * pauses.
 */
export const PROBES = 'probes';

/** Writes each message as a znode. A consumer reads them all once. */
export class ZooKeeperClients extends JavaClients {
  public constructor(private readonly login: ZooKeeperLogin) {
    super();
  }

  protected open(hear: (line: string) => void): ClientProcess {
    return new ClientProcess(this.login, hear);
  }

  protected publishing(run: string, number: number, group: PublisherGroup): Words {
    const { site, messagesPerSecond = WRITES_PER_SECOND } = group;
    const work = group.group === PROBES ? 'probe' : 'write';
    return [work, number, run, site.endpoints.join(','), messagesPerSecond];
  }

  protected consuming(run: string, number: number, { site }: ConsumerGroup): Words {
    return ['read', number, run, site.endpoints.join(',')];
  }
}
