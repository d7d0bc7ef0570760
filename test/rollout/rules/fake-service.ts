import {
  Effect,
  Fault,
  IServiceControl,
  MayStop,
  PutChange,
  ReadyQuery,
  RollOutError,
  ServiceState,
} from '../../../lib/rollout/rules/control';
import type { FakeGroup } from './fake-group';

/** What is declared for a service. See `FakeService` for the file contents that control the fake. */
export interface Declared {
  readonly settings: Readonly<Record<string, string>>;
  readonly files: Readonly<Record<string, string>>;
  /** The one secret that must be equal across a group. */
  readonly cookie: string;
}

/** How long a service takes from its start until it is healthy, in milliseconds. */
export const BOOT_MILLISECONDS = 5000;

/** A container, and the software in it. */
interface Container {
  readonly settings: Readonly<Record<string, string>>;
  readonly cookie: string;
  files: Record<string, string>;
  /** The file contents that the software has loaded, by path. */
  read: Record<string, string>;
  /** The pending effects, by path. */
  readonly due: Map<string, Effect>;
  running: boolean;
  drained: boolean;
  startedAt: number;
}

/** Returns the effect that a change of the file requires, by its extension. */
function effectOf(path: string): Effect {
  if (path.endsWith('.conf')) return 'restart';
  return path.endsWith('.json') ? 'reload' : 'none';
}

/**
 * An in-memory service. The contents of the files that it has loaded decide how it behaves: with `alarm` it
 * makes the whole group unhealthy, with `full` it only stops the group's writes, with
 * `hang` it never becomes healthy, and with `crash` it exits at
 * startup. `refused` in a new file fails its check. A run can be killed at every step of a call.
 */
export class FakeService implements IServiceControl {
  public container: Container | undefined;
  public fault: Fault | undefined;
  /** What a restart would lose. */
  public keptValues: readonly string[] | Error = [];
  /** Replacement implementations for the service's calls, by call name. */
  public readonly instead: Record<string, (() => unknown) | undefined> = {};

  public constructor(
    private readonly group: FakeGroup,
    public readonly host: string,
    public readonly name: string,
    /** Whether it is a member that needs a majority of the group. Otherwise it is independent. */
    public readonly member: boolean,
  ) {}

  public get declared(): Declared {
    return this.group.declaredOf(this);
  }

  public inspect(): Promise<ServiceState> {
    return this.call('inspect', () => {
      const { container, declared } = this;
      if (container === undefined) return { presence: 'absent', settings: [], current: false, fullStop: [] };
      const settings = Object.keys(declared.settings).filter(
        (key) => declared.settings[key] !== container.settings[key],
      );
      const fullStop = container.cookie === declared.cookie ? [] : ['cookie'];
      const current =
        this.differing(container).length === 0 && container.due.size === 0 && fullStop.length === 0;
      const differing = this.differing(container);
      return {
        presence: container.running ? 'running' : 'down',
        settings,
        current,
        fullStop,
        ...(this.has('expired') &&
          !Object.values(declared.files).includes('expired') && { renewsExpired: 'the certificate' }),
        needsRestart: differing.some((path) => effectOf(path) === 'restart'),
        hasOnlyNewDeclarations:
          container.due.size === 0 && differing.some((path) => path.startsWith('/declared')),
        isUnconfirmed: differing.length === 0 && container.due.size > 0,
      };
    });
  }

  public check(): Promise<string> {
    return this.call('check', () => {
      this.inContainer();
      for (const [path, text] of Object.entries(this.declared.files))
        if (text.includes('refused')) throw new RollOutError(`${path} has a bad line`);
      return this.declared.settings['image'] === 'other' ? 'does it in another way' : '';
    });
  }

  public put(): Promise<readonly PutChange[]> {
    return this.call('put', async () => {
      const container = this.inContainer();
      for (const path of this.differing(container)) {
        container.due.set(path, effectOf(path));
        await this.group.point();
        const text = this.declared.files[path] ?? '';
        container.files = { ...container.files, [path]: text };
        if (effectOf(path) === 'none') container.read = { ...container.read, [path]: text };
      }
      await this.group.point();
      return [...container.due].map(([path, effect]) => ({ path, effect }));
    });
  }

  public reload(): Promise<string> {
    return this.call('reload', async () => {
      const container = this.inContainer();
      for (const [path, text] of Object.entries(container.files))
        if (effectOf(path) !== 'restart') container.read = { ...container.read, [path]: text };
      await this.group.point();
      return '';
    });
  }

  public restart(): Promise<void> {
    return this.call('restart', async () => {
      // Both platforms also start a container that has exited.
      const container = this.container ?? this.inContainer();
      if (container.running) this.group.stops(this);
      container.running = false;
      await this.group.point();
      this.start(container);
      await this.group.point();
    });
  }

  public replace(): Promise<void> {
    return this.call('replace', async () => {
      if (this.container?.running === true) this.group.stops(this);
      this.container = undefined;
      await this.group.point();
      const { settings, files, cookie } = this.declared;
      const container = {
        settings,
        cookie,
        files,
        read: {},
        due: new Map(),
        running: false,
        drained: false,
        startedAt: 0,
      };
      this.container = container;
      this.start(container);
      await this.group.point();
    });
  }

  public stop(): Promise<void> {
    return this.call('stop', async () => {
      this.inContainer().running = false;
      await this.group.point();
    });
  }

  public markFilesApplied(): Promise<void> {
    return this.call('settled', () => {
      this.inContainer().due.clear();
    });
  }

  public ready({
    without,
    waitSeconds = 0,
    explain = false,
    ignoresAlarms = false,
  }: ReadyQuery): Promise<string | undefined> {
    return this.call(`ready${without.length === 0 ? '' : ` without ${without.join(' ')}`}`, async () => {
      if (without.includes(this.host)) throw new Error('a host cannot do without itself');
      const until = this.group.clock.now() + waitSeconds * 1000;
      for (;;) {
        const problem =
          this.group.problemOf(this, without) ?? (ignoresAlarms ? undefined : this.group.findFullDisk());
        const isOutOfService = this.container?.drained === true && !this.container.due.has('drain');
        const causes = isOutOfService ? [{ name: 'maintenance' }] : [];
        this.fault = problem === undefined ? undefined : { causes, isOutOfService };
        if (problem === undefined || isOutOfService) return problem;
        if (this.group.clock.now() >= until) return explain ? `${problem}, explained` : problem;
        await this.group.clock.pause(1000);
      }
    });
  }

  public mayStop(): Promise<MayStop> {
    return this.call('mayStop', () =>
      this.group.needs(this) ? { answer: 'not-yet', reason: 'the majority needs it' } : { answer: 'yes' },
    );
  }

  public beforeStop(): Promise<void> {
    return this.call('beforeStop', async () => {
      const container = this.inContainer();
      container.due.set('drain', 'restart');
      await this.group.point();
      container.drained = true;
      await this.group.point();
    });
  }

  public findExpiredCertificate(): Promise<string | undefined> {
    return Promise.resolve(this.has('expired') ? 'the certificate' : undefined);
  }

  public leads(): Promise<boolean> {
    return this.call('leads', () => this.group.leader === this.host);
  }

  public whyDown(): Promise<string | undefined> {
    return this.call('whyDown', () =>
      this.container?.running === true
        ? undefined
        : `container ${this.host} ${this.container ? 'has exited' : 'is gone'}`,
    );
  }

  /** Whether its own software is up, regardless of the other services. */
  public isUp(): boolean {
    const { container } = this;
    if (container?.running !== true || this.has('hang')) return false;
    return this.group.clock.now() >= container.startedAt + BOOT_MILLISECONDS;
  }

  /** Whether a file that the software has loaded contains `word`. */
  public has(word: string): boolean {
    return Object.values(this.container?.read ?? {}).some((text) => text.includes(word));
  }

  /** Paths of files that are not as declared. */
  public differing(container: Container): readonly string[] {
    return Object.keys(this.declared.files).filter(
      (path) => this.declared.files[path] !== container.files[path],
    );
  }

  private start(container: Container): void {
    container.read = { ...container.files };
    container.drained = false;
    container.startedAt = this.group.clock.now();
    container.running = !this.has('crash');
  }

  private inContainer(): Container {
    if (this.container?.running !== true) throw new RollOutError('the container does not run');
    return this.container;
  }

  private async call<T>(name: string, work: () => T | Promise<T>): Promise<T> {
    await this.group.point();
    this.group.calls.push(`${this.member ? this.host : `${this.host}/${this.name}`} ${name}`);
    const instead = this.instead[name.split(' ')[0] ?? ''];
    return instead === undefined ? work() : (instead() as T | Promise<T>);
  }
}
