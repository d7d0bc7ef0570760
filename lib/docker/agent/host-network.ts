import { isIP } from 'node:net';
import { createNetworkHolder, removeContainer, valueOf } from './container';
import { holderBesideMain, holderName } from './container-name';
import { otherMainService } from '../../rollout/agent/main-service';
import { AgentError, Engine } from '../../rollout/agent/engine';
import { AgentGroup } from './request';
import { DeclaredHost } from '../../rollout/agent/request';
import { SETTINGS_LABEL } from '../../core/node/container-options';

const ADDRESSES = '{{range .NetworkSettings.Networks}}{{.IPAddress}} {{end}}';

/** Where a container is, as `docker inspect` tells it with `PLACE`, on one line. */
export const PLACE = `{{.HostConfig.NetworkMode}} {{.State.StartedAt}} ${ADDRESSES}`;

/** The container that holds the address of a host with several services: its id and its start. */
interface Holder {
  readonly id: string;
  readonly startedAt: string;
}

/** The address of a host. Its only container holds it, or an idle container that several services share. */
export class HostNetwork {
  public constructor(
    private readonly engine: Engine,
    private readonly group: AgentGroup,
    private readonly host: DeclaredHost,
  ) {}

  /** Name of the container whose network the services share, where the host needs one. */
  public get sharedOf(): string | undefined {
    return holderName(this.host);
  }

  /**
   * Whether a container must be made anew, since its host gains or loses the holder of its address.
   * @param place the answer to `PLACE`
   */
  public mustMove(place: string): boolean {
    return place.startsWith('container:') !== (this.sharedOf !== undefined);
  }

  /**
   * Whether a running container is reachable at its host's address, and not stuck in a vanished network.
   * @param place the answer to `PLACE`
   * @throws AgentError when the host would move: others know it by the address that it has
   */
  public async reaches(place: string): Promise<boolean> {
    const [mode = '', startedAt = '', ...addresses] = place.split(' ');
    if (this.sharedOf === undefined || this.mustMove(place)) {
      this.assertKept(addresses);
      return true;
    }
    const holder = await this.holder();
    return (
      holder !== undefined &&
      mode === `container:${holder.id}` &&
      Date.parse(startedAt) >= Date.parse(holder.startedAt)
    );
  }

  /** Makes the container that holds the address where the host needs one, and removes it elsewhere. */
  public async provide(): Promise<void> {
    const { engine, sharedOf } = this;
    if (sharedOf === undefined) {
      const former = holderBesideMain(this.host.name);
      if ((await engine.inspect(former, '{{.Id}}')) !== undefined) await removeContainer(engine, former, 0);
    } else if ((await this.holder()) === undefined) {
      await removeContainer(engine, sharedOf, 0);
      await createNetworkHolder(engine, this.group, this.host, sharedOf);
    }
  }

  /** Starts the holder of the address if it has ended. Its services can start only beside it. */
  public async resume(): Promise<void> {
    if (this.sharedOf === undefined || (await this.holder()) !== undefined) return;
    await this.engine.require(['start', this.sharedOf], 'the holder of its address cannot be started');
  }

  /**
   * Finds the running container that holds the address for several services.
   * @throws AgentError when the host has had a main service so far
   */
  public async holder(): Promise<Holder | undefined> {
    if (this.sharedOf === undefined) return undefined;
    const format = `{{.Id}} {{.State.Running}} {{.State.StartedAt}} ${ADDRESSES}\n${valueOf(SETTINGS_LABEL)}`;
    const [state = '', settings = ''] = (await this.engine.inspect(this.sharedOf, format))?.split('\n') ?? [];
    if (settings !== '') throw new AgentError(otherMainService(true));
    const [id = '', running, startedAt = '', ...addresses] = state.split(' ');
    if (running !== 'true') return undefined;
    this.assertKept(addresses);
    return { id, startedAt };
  }

  private assertKept(addresses: readonly string[]): void {
    // Some releases of the `docker` command print words in the place of a missing address.
    const own = addresses.filter((address) => isIP(address) !== 0);
    if (own.length === 0 || own.includes(this.host.address)) return;
    throw new AgentError(
      `keeps its address ${own.join(', ')}, declared is ${this.host.address}: pass the addresses that the hosts of ` +
        `${this.group.name} have so far as its \`addresses\``,
    );
  }
}
