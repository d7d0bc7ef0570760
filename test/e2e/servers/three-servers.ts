import { Machine, Servers } from '../../../simulator/lib';
import { engineImages } from '../../../scripts/engine-images';
import type { ThreeServersSettings } from '../apps/three-servers';
import { Deployment } from '../support/deployment';
import { frugalImages } from '../support/test-images';
import { imagesWith } from '../valkey/replication';

type PlatformSettings = ThreeServersSettings['platform'];

/** A deployment of the app `three-servers` on the first three of `servers`. */
export class ThreeServers extends Deployment<ThreeServersSettings> {
  public constructor(
    private readonly servers: Servers,
    settings: Partial<ThreeServersSettings>,
    private platform: PlatformSettings = {
      machines: servers.logins.slice(0, 3),
      sshConfig: servers.sshConfig,
    },
  ) {
    const images = { ...imagesWith(engineImages().valkey), rabbitmq: frugalImages().rabbitmq };
    // No container on the local engine has this prefix, so the cleanup does not remove the machines.
    super({ prefix: 'e2e-elsewhere', platform, images, ...settings }, 'three-servers');
    // Deployments on the same machines must not share their SSH connections.
    this.environment = { HOME: this.directory };
  }

  /** Changes options of the platform for all following commands. */
  public place(options: Partial<PlatformSettings>): void {
    this.platform = { ...this.platform, ...options };
    this.change({ platform: this.platform });
  }

  /** Returns a machine by its number, from 1. */
  public machine(number: number): Machine {
    const machine = this.servers.machines[number - 1];
    if (machine === undefined) throw new Error(`there is no machine ${number}`);
    return machine;
  }

  /** Runs a script on each running machine. */
  public onEach(script: string): Promise<string[]> {
    return Promise.all(
      this.servers.machines.filter(({ isRunning }) => isRunning).map((each) => each.execOrThrow(script)),
    );
  }

  /** Kills all SSH sessions on the machines. */
  public async hangUp(): Promise<void> {
    await this.onEach("pkill -KILL -f '^sshd(-session)?: ops' || :");
  }
}
