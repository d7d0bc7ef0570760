import { parseSecretTimes, SECRET_TIMES_PATH } from '../../core/model/secrets/secret-times';
import { BUNDLE_PATH, bundleOf, UNPACK_PATH } from '../../core/node/bundle';
import { ContainerSettings, SETTINGS_LABEL, differingSettings } from '../../core/node/container-options';
import { AgentError } from '../../rollout/agent/agent-error';
import { Engine, engineReason } from '../../rollout/agent/engine/engine';
import { FileCopy } from '../../rollout/agent/files/copies';
import { DataFolder } from '../../rollout/agent/files/data-folder';
import { secretTimesCopies } from '../../rollout/agent/files/declared-copies';
import { SerialQueue } from '../../rollout/agent/process/serial-queue';
import { DeclaredHost, DeclaredService } from '../../rollout/agent/request';
import { mayChangeImage } from '../../rollout/agent/service/change-checks';
import { ContainerService } from '../../rollout/agent/service/container-service';
import { otherMainService } from '../../rollout/agent/service/main-service';
import { assertNoOlderTimes } from '../../rollout/agent/service/older-secrets';
import { StateCopy } from '../../rollout/agent/service/previous-state';
import { ReadyTimeout } from '../../rollout/agent/service/ready-timeout';
import { ServiceState } from '../../rollout/rules/control';
import {
  assertContainerExists,
  createContainer,
  removeContainer,
  restoreFiles,
  stopContainer,
  valueOf,
} from './container';
import { containerName } from './container-name';
import { dockerData } from './docker-data';
import { HostNetwork, PLACE } from './host-network';
import { REPLACED_HOST_VARIABLE } from './input';
import { GROUP_LABEL } from './labels';
import { AgentGroup } from './request';

/** One service on one host: its container on the engine. */
export class DockerService extends ContainerService {
  public readonly data: DataFolder | undefined;
  private readonly network: HostNetwork;

  public constructor(
    engine: Engine,
    private readonly group: AgentGroup,
    private readonly host: DeclaredHost,
    service: DeclaredService,
    /** A host's services are created one at a time, because they share the holder of its address. */
    private readonly turns: SerialQueue,
  ) {
    super(engine, containerName(host, service), service, new ReadyTimeout(group.readyTimeoutSeconds), [
      { to: UNPACK_PATH, text: group.unpack, mode: 0o755 },
    ]);
    this.network = new HostNetwork(engine, group, host);
    this.data = dockerData(engine, this.container, service);
  }

  public override async inspect(): Promise<ServiceState> {
    await this.network.holder();
    const format = ['{{.State.Status}}', PLACE, valueOf(GROUP_LABEL), valueOf(SETTINGS_LABEL)].join('\n');
    const found = await this.engine.inspect(this.container, format);
    if (found === undefined) return { presence: 'absent', settings: [], current: false, fullStop: [] };
    const [status = '', place = '', group = '', ...label] = found.split('\n');
    // A container without a group was created by Terraform in an earlier release. Its settings are unknown.
    if (label.join('\n').trim() === '' && group !== '') throw new AgentError(otherMainService(false));
    const settings = [
      ...differingSettings(label.join('\n'), this.declared.settings),
      ...(this.network.mustMove(place) ? ['network'] : []),
      ...(process.env[REPLACED_HOST_VARIABLE] === this.host.name ? ['by command'] : []),
    ];
    await this.recordImageChange(mayChangeImage(settings));
    const state: ServiceState =
      status === 'running' && (await this.network.reaches(place))
        ? await this.inspectRunning(settings)
        : { presence: 'down', settings, current: false, fullStop: [] };
    if (state.presence === 'down') {
      const { stdout: archive } = await this.engine.run([
        'cp',
        `${this.container}:${SECRET_TIMES_PATH}`,
        '-',
      ]);
      assertNoOlderTimes(this.declared, parseSecretTimes(/\{.*\}/.exec(archive)?.[0] ?? ''));
    }
    return state;
  }

  public override async restart(): Promise<void> {
    const { stopTimeoutSeconds } = this.declared.settings;
    await this.network.resume();
    const { code, stderr } = await this.timeout.run(stopTimeoutSeconds + 60, (seconds) =>
      this.engine.run(['restart', '--time', String(stopTimeoutSeconds), this.container], undefined, seconds),
    );
    if (code !== 0) {
      await assertContainerExists(this.engine, this.container, this.group.stack);
      throw new AgentError(`the container cannot be restarted: ${engineReason(stderr)}`);
    }
    await this.startup.awaitStart();
  }

  public override replace(): Promise<void> {
    const files = [...this.delivered, ...secretTimesCopies(this.declared)];
    return this.turns.take(() => this.recreate(this.declared.settings, this.firstFiles(files, this.secrets)));
  }

  /** Keeps the copy in this process, because a new container has none of the files. They are all text. */
  protected override async copyState(): Promise<StateCopy> {
    const { engine, container } = this;
    const text = await engine.require(['cp', `${container}:/etc/brokers`, '-'], 'its files cannot be copied');
    const label = (await engine.inspect(container, valueOf(SETTINGS_LABEL))) ?? '';
    const archive = Buffer.from(text);
    const redeliver = (): Promise<void> => restoreFiles(engine, container, archive);
    const restore = async (): Promise<void> => {
      if (differingSettings(label, this.declared.settings).length > 0) {
        const settings = JSON.parse(label) as ContainerSettings;
        return this.turns.take(() => this.recreate(settings, this.firstFiles([], []), archive));
      }
      await this.stop();
      await redeliver();
      return this.restart();
    };
    return { text, redeliver, restore, discard: () => Promise.resolve() };
  }

  private async recreate(
    settings: ContainerSettings,
    copies: readonly FileCopy[],
    previousFiles?: Buffer,
  ): Promise<void> {
    await removeContainer(this.engine, this.container, this.declared.settings.stopTimeoutSeconds);
    this.startup.reset();
    await this.network.provide();
    const networkOf = this.network.sharedOf;
    await createContainer(this.engine, this.group, this.host, {
      name: this.container,
      place: networkOf === undefined ? 'host' : { networkOf },
      settings,
      copies,
      previousFiles,
    });
    // Services of a host write one file with host names, which the engine lets them share.
    if (networkOf !== undefined) await this.startup.awaitStart();
  }

  public override async stop(): Promise<void> {
    await stopContainer(this.engine, this.container, this.declared.settings.stopTimeoutSeconds);
  }

  private firstFiles(files: readonly FileCopy[], secrets: readonly FileCopy[]): readonly FileCopy[] {
    const bundled = [...this.scripts, ...files].filter(({ to }) => to !== UNPACK_PATH);
    const bundle = bundleOf(bundled.map(({ to, text }) => ({ path: to, text })));
    return [
      ...this.scripts.filter(({ to }) => to === UNPACK_PATH),
      { to: BUNDLE_PATH, text: bundle, mode: 0o644 },
      ...secrets,
    ];
  }
}
