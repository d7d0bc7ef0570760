import { BUNDLE_PATH, bundleOf, UNPACK_PATH } from '../../core/node/bundle';
import { ContainerService } from '../../rollout/agent/container-service';
import { Copy } from '../../rollout/agent/copies';
import { Engine } from '../../rollout/agent/engine';
import { Turns } from '../../rollout/agent/turns';
import { ServiceState } from '../../rollout/rules/control';
import { createContainer, differingSettings, removeContainer, stopContainer, valueOf } from './container';
import { GROUP_LABEL, SETTINGS_LABEL } from './labels';
import { containerName } from './container-name';
import { HostNetwork, PLACE } from './host-network';
import { AgentHost, AgentRequest, AgentService } from './request';

/** One service on one host: its container on the engine. */
export class DockerService extends ContainerService {
  private readonly network: HostNetwork;

  public constructor(
    engine: Engine,
    private readonly request: AgentRequest,
    private readonly host: AgentHost,
    private readonly service: AgentService,
    /** The services of a host are made in turns: they share what holds its address. */
    private readonly turns: Turns,
  ) {
    super(engine, containerName(host, service), service, {
      files: request.files(host.name, service.name),
      scripts: request.scripts,
      secrets: request.secrets(host.name, service.name),
    });
    this.network = new HostNetwork(engine, request.group, host);
  }

  public override async inspect(): Promise<ServiceState> {
    await this.network.holder();
    const format = ['{{.State.Status}}', PLACE, valueOf(GROUP_LABEL), valueOf(SETTINGS_LABEL)].join('\n');
    const found = await this.engine.inspect(this.container, format);
    if (found === undefined) return { presence: 'absent', settings: [], current: false, fullStop: [] };
    const [status = '', place = '', group = '', ...label] = found.split('\n');
    // One without a group was made by Terraform, for a former version of this library: nothing is known of its settings.
    if (label.join('\n').trim() === '' && group !== '') throw this.network.otherServices('several services');
    const settings = differingSettings(label.join('\n'), this.service.settings);
    this.imageDiffers = settings.includes('image') || settings.includes('all');
    if (status !== 'running' || !(await this.network.reaches(place)))
      return { presence: 'down', settings, current: false, fullStop: [] };
    return this.inspectRunning(settings);
  }

  public override async restart(): Promise<void> {
    const { stopTimeoutSeconds } = this.service.settings;
    await this.engine.require(
      ['restart', '--time', String(stopTimeoutSeconds), this.container],
      'the container cannot be restarted',
      { limitSeconds: stopTimeoutSeconds + 60 },
    );
    await this.awaitStart();
  }

  public override replace(): Promise<void> {
    return this.turns.take(() => this.makeAnew());
  }

  private async makeAnew(): Promise<void> {
    await removeContainer(this.engine, this.container, this.service.settings.stopTimeoutSeconds);
    await this.network.provide();
    const networkOf = this.network.sharedOf;
    await createContainer(this.engine, this.request.group, this.host, {
      name: this.container,
      place: networkOf === undefined ? 'host' : { networkOf },
      settings: this.service.settings,
      copies: this.firstFiles(),
    });
    // Services of a host write one file with host names, which the engine lets them share.
    if (networkOf !== undefined) await this.awaitStart();
  }

  public override async stop(): Promise<void> {
    await stopContainer(this.engine, this.container, this.service.settings.stopTimeoutSeconds);
  }

  private firstFiles(): readonly Copy[] {
    const bundle = bundleOf([...this.scripts, ...this.delivered].map(({ to, text }) => ({ path: to, text })));
    return [
      { to: UNPACK_PATH, text: this.request.scripts['unpack'] ?? '', mode: 0o755 },
      { to: BUNDLE_PATH, text: bundle, mode: 0o644 },
      ...this.secrets,
    ];
  }
}
