/** Brings a backup back into a running group. Every step may be repeated. */
import { createHash } from 'node:crypto';
import { isAdded } from '../../core/model/sidecar';
import { AgentError, lastLine } from '../agent/engine';
import { RollOutIo } from '../rules/control';
import { awaitServing } from '../rules/readiness';
import { targetsOf } from '../rules/targets';
import { answerOf, Backups } from './backups';
import { broughtFile } from './brought-file';
import { RestoreOperation } from './operation';
import { PlacedService, ReachedGroup } from './reached-group';

const UPLOAD_SECONDS = 3600;

/** One restore of one group. */
export class Restore {
  private readonly backups: Backups;
  private readonly name: string;
  /** The services of the product. */
  private readonly servers: readonly PlacedService[];

  public constructor(
    private readonly group: ReachedGroup,
    private readonly io: RollOutIo,
  ) {
    this.backups = new Backups(group);
    this.name = group.declared.name;
    this.servers = group.services.filter(({ service }) => !isAdded(service.name));
  }

  /**
   * Stages and checks the file, saves the present state, and only then overwrites it.
   * @throws RollOutError with the step that failed
   */
  public async run({ source, savesFirst, flags }: RestoreOperation): Promise<void> {
    const { restoresOn, program, staged } = this.backups.declared;
    const receivers = await this.receivers();
    const isResumed = (await Promise.all(this.servers.map((server) => this.isHeld(server)))).includes(true);
    try {
      await this.stage(receivers, source);
      if (savesFirst) await this.savePresent(isResumed);
    } catch (error) {
      if (!(error instanceof AgentError)) throw error;
      await Promise.allSettled(receivers.map((each) => answerOf(each, ['rm', '-f', staged])));
      throw new AgentError(`${error.message}\nNothing is overwritten.`);
    }
    const restore = [...program, 'restore', staged, String(Math.floor(Date.now() / 60_000)), ...flags];
    if (restoresOn === 'live') {
      for (const receiver of receivers) {
        const told = await answerOf(receiver, restore).finally(() => this.tell(receiver, 'release'));
        for (const line of told.split('\n')) this.io.print(`${this.name}: ${line}`);
      }
    } else {
      await this.stopAll();
      await Promise.all(this.servers.map((server) => answerOf(server, restore)));
      await Promise.all(this.servers.map((server) => this.tell(server, 'release')));
      this.io.print(`${this.name}: starts with the restored data`);
      const { control } = this.group;
      await awaitServing({ group: control, io: this.io }, targetsOf(control), false);
    }
    this.io.print(`${this.name}: is restored`);
  }

  /** Chooses the services that get the file. A host that misses a stop would bring its data back. */
  private async receivers(): Promise<readonly PlacedService[]> {
    const { restoresOn } = this.backups.declared;
    const { commandService, stack } = this.group.declared;
    if (restoresOn === 'live') {
      const running = await this.group.running(commandService);
      return this.servers.filter(({ service }) => service === running);
    }
    this.group.assertReached();
    for (const { host, service } of this.servers) {
      const down = await service.whyDown();
      if (down !== undefined)
        throw new AgentError(`${host}: ${down}\nA restore needs every host: npx cdktf deploy ${stack}`);
    }
    const all = this.servers.filter(({ service }) => service.name === commandService);
    return restoresOn === 'all' ? all : all.slice(0, 1);
  }

  private async stage(
    receivers: readonly PlacedService[],
    source: RestoreOperation['source'],
  ): Promise<void> {
    const { program, staged } = this.backups.declared;
    const give =
      'path' in source
        ? await broughtFile(source.path).then((bytes) => (each: PlacedService) => this.upload(each, bytes))
        : ({ host }: PlacedService) => this.backups.stage(host, source.group, source.id);
    for (const receiver of receivers) {
      this.io.print(`${receiver.host}: gets the backup, and checks it`);
      await give(receiver);
      await answerOf(receiver, [...program, 'check', staged]);
    }
  }

  private async upload({ host, service }: PlacedService, input: Buffer): Promise<void> {
    const store = [...this.backups.declared.courier, 'store'];
    const { stdout, stderr } = await service.engine.exec(service.container, store, {
      input,
      limitSeconds: UPLOAD_SECONDS,
    });
    if (stdout.trim() !== createHash('sha256').update(input).digest('hex'))
      throw new AgentError(`${host} does not take the file: ${lastLine(stderr) || 'it has got only a part'}`);
  }

  /** @param isResumed whether an interrupted restore has stopped the servers. It has saved before that */
  private async savePresent(isResumed: boolean): Promise<void> {
    try {
      this.io.print(`${await this.backups.take('restore')}: has saved the present state`);
    } catch (error) {
      if (!(error instanceof AgentError)) throw error;
      if (!isResumed)
        throw new AgentError(
          `${error.message}\nThe present state is not saved. To give it up, add --without-saving.`,
        );
      this.io.print(`${this.name}: goes on with a restore that was interrupted`);
    }
  }

  /** Restarts every service into a wait. No software runs then until all disks are ready. */
  private async stopAll(): Promise<void> {
    await Promise.all(this.servers.map((server) => this.tell(server, 'hold')));
    this.io.print(`${this.name}: stops`);
    await Promise.all(
      this.servers.map(async (server) => {
        if (!(await this.isHeld(server))) await server.service.restart();
        // A restarted container may still have the mark of its last start.
        for (let tries = 0; !(await this.isHeld(server)); tries++) {
          if (tries === 60) throw new AgentError(`${server.host}: its ${server.service.name} does not stop`);
          await this.io.pause(500);
        }
      }),
    );
  }

  private async isHeld({ service: { engine, container } }: PlacedService): Promise<boolean> {
    return (await engine.exec(container, [...this.backups.declared.courier, 'is-held'])).code === 0;
  }

  private tell(server: PlacedService, action: 'hold' | 'release'): Promise<string> {
    return answerOf(server, [...this.backups.declared.courier, action]);
  }
}
