import { createHash } from 'node:crypto';
import { posix } from 'node:path';
import { otherMainService } from '../../rollout/agent/main-service';
import { archiveOf, Copy } from '../../rollout/agent/copies';
import { NeededImage } from '../../core/model/image-needs';
import { defined } from '../../core/model/options';
import { AgentError, lastLine } from '../../rollout/agent/engine';
import { assertUsable } from '../../rollout/agent/image-check';
import { Turns } from '../../rollout/agent/turns';
import { DATA_DIRECTORY, HOST_DIRECTORY, UPDATES } from '../../core/node/machine-folders';
import { DeclaredMachine, IHardware, IMachine } from './machine';
import { MachineEngine } from './machine-engine';
import { movedData, unitChanges } from './unit-changes';
import { ContainerSettings, shellWord } from '../../core/node/container-options';

const UNITS = '/etc/systemd/system/';
const unitPath = (service: string): string => `${UNITS}${service}.service`;
/** Settings of the engine: a change ends all containers of the machine. */
const ENGINE = '/etc/docker/daemon.json';
/** Settings of the kernel, which apply while containers run. */
const KERNEL = '/etc/sysctl.d/90-brokers.conf';
/** Lists of secrets that the machine fetches. */
const FETCHES = /^\/opt\/brokers\/host\/secrets(?:-(.+))?\.json$/;
/** A first boot may pull an image of hundreds of MB over a slow line, several times. */
const BOOTSTRAP_SECONDS = 3600;
const DELIVERY_SECONDS = 600;
/** Packages download over the same slow line as images. */
const UPDATE_SECONDS = 3600;

/** Traits of a machine that differ from what is declared, and whose change stops containers. */
export interface MachineDifference {
  /** Names of the differing container settings by service, e.g. `image` or `memoryMiB`. */
  readonly settings: ReadonlyMap<string, readonly string[]>;
}

/** The machine of a host, apart from its services. */
export class MachineHost {
  private difference: Promise<MachineDifference> | undefined;
  private prepared: Promise<void> | undefined;
  private readonly own: readonly Copy[];
  /** Files of the services that this roll-out has made so far. A new system disk loses them. */
  private readonly renewed: Copy[] = [];
  /** Changes to the machine itself that are still to be made. */
  private pending: readonly string[] = [];
  /** Names of the services that run. */
  private readonly running = new Set<string>();
  /** Checks of images, which services share, by their request as JSON. */
  private readonly imageChecks = new Map<string, Promise<void>>();
  /** Services are made in turns: they share the machine. */
  private readonly turns = new Turns();

  public constructor(
    public readonly machine: IMachine,
    private readonly hardware: IHardware,
    private readonly host: DeclaredMachine,
    private readonly updateScript: string,
  ) {
    this.own = host.files.map((file) => ({
      ...file,
      // The serial number is known only once the disk exists.
      text: file.text.replace(/^DISK_SERIAL=''$/m, `DISK_SERIAL='${host.diskSerial}'`),
    }));
  }

  /** Delivers the files that need no stop, and returns the remaining differences. Runs once. */
  public compare(): Promise<MachineDifference> {
    this.difference ??= this.compareNow();
    return this.difference;
  }

  /**
   * Downloads missing images and system updates while all containers still run.
   * Skips images if the engine's settings change, since only the new settings may trust the registry.
   * @throws AgentError when a download fails
   */
  public prepare(): Promise<void> {
    this.prepared ??= this.prepareNow();
    return this.prepared;
  }

  /**
   * Checks an image once, if the machine has it.
   * @throws AgentError naming all that the image lacks
   */
  public checkImage(image: NeededImage): Promise<void> {
    const key = JSON.stringify(image);
    const check = this.imageChecks.get(key) ?? assertUsable(new MachineEngine(this.machine), image);
    this.imageChecks.set(key, check);
    return check;
  }

  /** Notes whether a service runs, as a roll-out finds it. */
  public note(service: string, runs: boolean): void {
    if (runs) this.running.add(service);
    else this.running.delete(service);
  }

  /**
   * Stops a service, installs `copies` and its unit, and starts it.
   * Engine and machine changes come with the first running service, since the whole host may stop then.
   * If no service runs, they come with the first service.
   * @throws AgentError when the start fails or the cloud refuses a change; tries to start the service first
   */
  public renew(service: string, copies: readonly Copy[]): Promise<void> {
    return this.turns.take(async () => {
      const unit = shellWord(`${service}.service`);
      await this.stop([service], 'the service does not stop');
      try {
        await this.renewStopped(service, copies);
      } catch (error) {
        await this.machine.exec(`systemctl start ${unit}`).catch(() => undefined);
        throw error;
      }
    });
  }

  /** Writes the names of other hosts for the machine and its new containers. */
  public async introduce(): Promise<void> {
    await this.require('/opt/brokers/bin/install-files --hosts-only', 'host names cannot be written');
  }

  /** Runs a shell command. @throws AgentError with `failure` and its last line when it exits non-zero */
  public async require(
    command: string,
    failure: string,
    limitSeconds?: number,
    input?: string,
  ): Promise<string> {
    const { code, stdout, stderr } = await this.machine.exec(command, defined({ limitSeconds, input }));
    if (code !== 0) throw new AgentError(`${failure}: ${lastLine(stderr) || lastLine(stdout)}`);
    return stdout;
  }

  /** Stops `services` together. Skips a service that has no unit yet. */
  private async stop(services: readonly string[], failure: string): Promise<void> {
    const units = services.map((name) => shellWord(`${name}.service`)).join(' ');
    await this.require(
      `cd ${UNITS} && ls ${units} 2>/dev/null | xargs -r systemctl stop`,
      failure,
      DELIVERY_SECONDS,
    );
  }

  private async prepareNow(): Promise<void> {
    const { settings } = await this.compare();
    const names = [...settings.values()].flat();
    if (names.includes('updates')) await this.update('download');
    if (names.includes('image') && !names.includes('engine')) await this.bootstrap('an image cannot be had');
  }

  private async renewStopped(service: string, copies: readonly Copy[]): Promise<void> {
    const whole = this.running.has(service) || this.running.size === 0;
    const pending = whole ? this.pending : [];
    if (whole) this.pending = [];
    const stopping = this.own.filter(({ to }) => to === unitPath(service) || (whole && to === ENGINE));
    const lost = pending.includes('system disk');
    this.renewed.push(...copies, ...stopping);
    if (!lost) await this.deliver([...copies, ...stopping]);
    if (pending.length > 0) await this.renewMachine(pending);
    // A new system disk has only the user data. That lacks some scripts, and services that are too large.
    if (lost) await this.deliver(this.renewed);
    await this.bootstrap('the service cannot be started');
  }

  private async renewMachine(pending: readonly string[]): Promise<void> {
    const lost = pending.includes('system disk');
    const updates = pending.includes('updates');
    // The new system disk comes first, since the updates belong on it.
    if (lost) await this.hardware.renew();
    if (updates) {
      await this.stop(
        this.host.services.map(({ name }) => name),
        'the services do not stop',
      );
      await this.update('install');
    }
    if (updates || !lost) await this.hardware.renew();
    // Recorded last, so that a run that ends before the reboot repeats the updates.
    if (updates) await this.deliver(this.own.filter(({ to }) => to === UPDATES));
  }

  private async update(action: 'download' | 'install'): Promise<void> {
    const script = `set -- ${action}\n${this.updateScript}`;
    await this.require(script, `updates of the system: ${action} fails`, UPDATE_SECONDS);
  }

  private bootstrap(failure: string): Promise<void> {
    const command = `TRIES=5 ${HOST_DIRECTORY}/bootstrap`;
    return this.require(command, failure, BOOTSTRAP_SECONDS).then(() => undefined);
  }

  private async compareNow(): Promise<MachineDifference> {
    const paths = await this.differing();
    const own = await Promise.all(
      this.host.services.map(async ({ name, settings }): Promise<[string, readonly string[]]> => {
        const unit = unitPath(name);
        return [name, paths.includes(unit) ? await this.changesOf(unit, settings) : []];
      }),
    );
    const loud = own.flatMap(([name, options]) => (options.length === 0 ? [] : [unitPath(name)]));
    await this.deliverQuietly(paths.filter((path) => ![...loud, ENGINE, UPDATES].includes(path)));
    this.pending = [...(await this.hardware.differing()), ...(paths.includes(UPDATES) ? ['updates'] : [])];
    const ofMachine = [
      ...this.pending,
      ...(paths.includes(ENGINE) ? ['engine'] : []),
      ...((await this.hasAnotherDisk()) ? ['data disk'] : []),
    ];
    return { settings: new Map(own.map(([name, options]) => [name, [...options, ...ofMachine]])) };
  }

  /** Whether the data disk was replaced, or detached and attached again, while services had it. */
  private async hasAnotherDisk(): Promise<boolean> {
    if (this.host.diskSerial === '') return false;
    const answer = await this.require(`${HOST_DIRECTORY}/data-disk changed`, 'the data disk cannot be found');
    return answer.trim() !== '';
  }

  /** Delivers the files at `paths`, which need no stop. Fetches secrets whose list has changed. */
  private async deliverQuietly(paths: readonly string[]): Promise<void> {
    const quiet = this.own.filter(({ to }) => paths.includes(to));
    if (quiet.length > 0) await this.deliver(quiet);
    if (paths.some((path) => path.startsWith(UNITS)))
      await this.require('systemctl daemon-reload', 'systemd does not read its units');
    // Not fatal: a kernel without one of the settings works.
    if (paths.includes(KERNEL)) await this.machine.exec(`sysctl --quiet --load ${KERNEL}`);
    for (const { to } of quiet) {
      const [list, service] = FETCHES.exec(to) ?? [];
      if (list === undefined) continue;
      const folder = `/etc/brokers${service === undefined ? '' : `/services/${service}`}/secrets`;
      const fetch = [`${HOST_DIRECTORY}/python`, `${HOST_DIRECTORY}/fetch-secrets`, list, folder];
      await this.require(fetch.join(' '), 'secrets cannot be fetched', DELIVERY_SECONDS);
    }
  }

  private async differing(): Promise<readonly string[]> {
    const sums = this.own.map(
      ({ to, text }) => `${createHash('sha256').update(text).digest('hex')}  ${to}\n`,
    );
    const { code, stdout, stderr } = await this.machine.exec(
      "sha256sum -c - 2>/dev/null | sed -n 's/: FAILED.*//p'",
      { input: sums.join('') },
    );
    if (code !== 0) throw new AgentError(`files of the machine cannot be compared: ${lastLine(stderr)}`);
    return stdout.split('\n').filter((line) => line !== '');
  }

  private async changesOf(unit: string, settings: ContainerSettings): Promise<readonly string[]> {
    const before = await this.require(`cat ${shellWord(unit)} 2>/dev/null || :`, 'the unit cannot be read');
    const after = this.own.find(({ to }) => to === unit)?.text ?? '';
    const moved = movedData(before, settings);
    if (moved === undefined) return unitChanges(before, after, settings);
    throw new AgentError(otherMainService(posix.dirname(moved) === DATA_DIRECTORY));
  }

  private async deliver(copies: readonly Copy[]): Promise<void> {
    const { code, stderr } = await this.machine.exec(
      'tar --extract --no-overwrite-dir --directory=/ --file=-',
      {
        input: await archiveOf(copies),
        limitSeconds: DELIVERY_SECONDS,
      },
    );
    if (code !== 0) throw new AgentError(`files cannot be put in place: ${lastLine(stderr)}`);
  }
}
