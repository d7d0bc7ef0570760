import { StopReason } from '../../../core/model/hosts/service';
import { IPlannedStops } from '../../rules/control';
import { ContainerService } from './container-service';
import { execScript } from './own-scripts';

/** The silence of a killed deploy or command ends after this long. */
const LEASE_SECONDS = 90;
const RENEW_SECONDS = 30;
/** A host that is not back by then is an alert, even while a deploy waits for it. */
const MAX_STOP_SECONDS = 600;
/** Monitoring needs this long to see that a host is healthy again. */
const GRACE_SECONDS = 30;
/** A removed host stays a target until the deploy reaches the monitoring host, which comes last. */
const REMOVED_SECONDS = 3600;
const LIMIT_SECONDS = 15;

/** A host whose node exporter can record a stop. */
export interface RecordingHost {
  readonly name: string;
  readonly services: readonly Pick<ContainerService, 'engine' | 'container' | 'declared'>[];
  readonly unreachable?: string;
}

/** Records planned stops on all hosts of a group, since the stopped host cannot report its own. */
export class PlannedStops implements IPlannedStops {
  private readonly renewals = new Map<string, NodeJS.Timeout>();

  public constructor(private readonly hosts: readonly RecordingHost[]) {}

  public async begin(host: string): Promise<void> {
    const deadline = Date.now() + MAX_STOP_SECONDS * 1000;
    const renew = async (): Promise<void> => {
      const left = Math.round((deadline - Date.now()) / 1000);
      if (left > 0) await this.record('restart', Math.min(left, LEASE_SECONDS), [host]);
    };
    clearInterval(this.renewals.get(host));
    this.renewals.set(host, setInterval(() => void renew(), RENEW_SECONDS * 1000).unref());
    await renew();
  }

  public async end(host: string): Promise<void> {
    clearInterval(this.renewals.get(host));
    if (this.renewals.delete(host)) await this.record('restart', GRACE_SECONDS, [host]);
  }

  public async leaveStopped(hosts: readonly string[], reason: StopReason): Promise<void> {
    for (const host of hosts) clearInterval(this.renewals.get(host));
    if (hosts.length > 0)
      await this.record(reason, reason === 'removed' ? REMOVED_SECONDS : MAX_STOP_SECONDS, hosts);
  }

  /** One host that records it is enough, and any may be down. */
  private async record(reason: StopReason, seconds: number, stopped: readonly string[]): Promise<void> {
    await Promise.allSettled(
      this.hosts
        .filter(({ unreachable }) => unreachable === undefined)
        .flatMap(({ name, services }) =>
          services.flatMap((service) => {
            const { atWork } = service.declared.operations;
            if (atWork === undefined) return [];
            const command = [...atWork, reason, String(seconds), name, ...stopped];
            return [execScript(service, command, { limitSeconds: LIMIT_SECONDS })];
          }),
        ),
    );
  }
}
