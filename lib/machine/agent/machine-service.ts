import { parseSecretTimes, SECRET_TIMES_PATH } from '../../core/model/secrets/secret-times';
import { shellQuote } from '../../core/node/container-options';
import { HOST_DIRECTORY, serviceFolder } from '../../core/node/machine-folders';
import { ContainerState } from '../../rollout/agent/engine/engine';
import { CLUSTER_ID_SCRIPT, DataFolder, dataFoldersOf } from '../../rollout/agent/files/data-folder';
import { ContainerService } from '../../rollout/agent/service/container-service';
import { assertNoOlderTimes } from '../../rollout/agent/service/older-secrets';
import { StateCopy } from '../../rollout/agent/service/previous-state';
import { ServiceState } from '../../rollout/rules/control';
import { commandLine, DELIVERY_SECONDS, scriptCommand } from './commands';
import { MachineAgentService } from './machine';
import { MachineEngine } from './machine-engine';
import { NEW_UNIT } from './unit-changes';
import { UnitHost, unitPath } from './unit-host';

/** Added to a service's stop timeout. */
const RESTART_MARGIN_SECONDS = 120;

/** One service on one host: a container that a systemd unit recreates at each start. */
export class MachineService extends ContainerService {
  public readonly data: DataFolder | undefined;
  private readonly unit: string;

  public constructor(
    private readonly host: UnitHost,
    private readonly service: MachineAgentService,
  ) {
    super(
      new MachineEngine(host.machine, host.timeout),
      service.container ?? service.name,
      service,
      host.timeout,
    );
    this.unit = shellQuote(`${this.container}.service`);
    const folders = dataFoldersOf(service);
    this.data =
      folders &&
      new DataFolder(service.data?.replicaSet, (action, args) =>
        host.machine.exec(scriptCommand(CLUSTER_ID_SCRIPT, action, ...folders, ...args), {
          limitSeconds: DELIVERY_SECONDS,
        }),
      );
  }

  public override async inspect(): Promise<ServiceState> {
    const { settings, changesMachine } = await this.host.compare();
    const differing = settings.get(this.name) ?? [];
    await this.recordImageChange(differing.includes('image'));
    // A first boot has pulled the image unchecked. An image that changes is checked before anything stops.
    if (!this.imageDiffers) await this.host.checkImage?.(this.service.image);
    const state: ServiceState = differing.includes(NEW_UNIT)
      ? { presence: 'absent', settings: [], current: false, fullStop: [] }
      : await this.inspectRunning(differing);
    if (state.presence === 'down') {
      const path = serviceFolder(SECRET_TIMES_PATH, this.service.folder);
      const { stdout } = await this.host.machine.exec(commandLine('cat', path));
      assertNoOlderTimes(this.declared, parseSecretTimes(stdout));
    }
    this.host.recordRunning?.(this.name, state.presence === 'running');
    return changesMachine === true ? { ...state, changesMachine } : state;
  }

  public override async observe(): Promise<ContainerState> {
    const [state, isMissing] = await Promise.all([
      super.observe(),
      this.engine.isBatched ? this.isImageMissing() : undefined,
    ]);
    if (state.since !== undefined || !(isMissing ?? (await this.isImageMissing()))) return state;
    const { fix, cause } = this.host.reportMissingImage();
    const problem = `image ${this.service.image.name} is missing on its machine, e.g. after docker system prune`;
    return { ...state, isRunning: false, reason: `${problem}: ${fix}`, cause };
  }

  private async isImageMissing(): Promise<boolean> {
    const { name } = this.service.image;
    // The unit may still have the image of an earlier deploy.
    const isUsed = commandLine('grep', '-F', name, unitPath(this.container));
    const inspection = commandLine('docker', 'image', 'inspect', name);
    // The exit code is the same for a missing image and a stopped Docker engine.
    const command = `{ ${isUsed} && ! ${inspection} && docker version; } >/dev/null`;
    return (await this.host.machine.exec(command)).code === 0;
  }

  public override async check(): Promise<string> {
    const output = await super.check();
    await this.host.prepare?.();
    if (this.imageDiffers) await this.host.checkImage?.(this.service.image);
    return output;
  }

  public override async checkFit(machineMemoryMiB?: number): Promise<string> {
    if (this.service.operations.fits === undefined) return '';
    // A timer would extend the file system only up to a minute after this deploy has enlarged the disk. Only
    // ECS machines have the script.
    await this.host.machine.exec(`${HOST_DIRECTORY}/data-disk grow`);
    return super.checkFit(machineMemoryMiB ?? (await this.host.findNextMemoryMiB?.()));
  }

  public override async put(): ReturnType<ContainerService['put']> {
    const changes = await super.put();
    if (changes.some(({ path }) => path === '/etc/hosts')) await this.host.introduce?.();
    return changes;
  }

  public override async restart(): Promise<void> {
    const seconds = this.service.settings.stopTimeoutSeconds + RESTART_MARGIN_SECONDS;
    await this.host.require(`systemctl restart ${this.unit}`, 'the service cannot be restarted', seconds);
    await this.startup.awaitStart();
  }

  public override async replace(): Promise<void> {
    const copies = this.copies.map((copy) => ({
      ...copy,
      to: serviceFolder(copy.to, this.service.folder),
    }));
    this.startup.reset();
    await this.host.renew(this.container, copies);
  }

  protected override async copyState(): Promise<StateCopy> {
    const { folder, storageSettings = '', settings } = this.service;
    const seconds = settings.stopTimeoutSeconds + RESTART_MARGIN_SECONDS;
    const run = (action: string, failure: string): Promise<string> => {
      const args = [action, this.container, serviceFolder('/etc/brokers', folder), storageSettings];
      return this.host.require(scriptCommand('machine-previous', ...args), failure, seconds);
    };
    return {
      text: await run('keep', 'its files cannot be copied'),
      redeliver: async () => {
        await run('redeliver', 'its previous files cannot be restored');
      },
      restore: async () => {
        this.startup.reset();
        await run('restore', 'its previous files cannot be restored');
      },
      discard: async () => {
        await run('discard', 'the copy stays until the next boot').catch(() => undefined);
      },
    };
  }

  public override async stop(): Promise<void> {
    const seconds = this.service.settings.stopTimeoutSeconds + RESTART_MARGIN_SECONDS;
    await this.host.require(`systemctl stop ${this.unit}`, 'the service cannot be stopped', seconds);
    this.host.recordRunning?.(this.name, false);
  }
}
