/**
 * Interfaces that the roll-out asks of a platform: a group of hosts, each with the services that run on it. A platform reaches them;
 * the rules (`roll-out.ts`) decide which is asked for what, and when.
 *
 * A run may be killed between any two calls, and in the middle of one. So every call may be made again, and `inspect` tells
 * all that is left to do.
 */

/** A failure that is told to a person as one sentence, or several lines, without a stack trace. Shows no secret. */
export class RollOutError extends Error {}

/** How a service stands before anything is done to it. */
export interface ServiceState {
  /**
   * `absent`: there is no container. `down`: there is one that has ended, or that ends again and again. `running`: commands
   * can be run in it, whether the software serves or not.
   */
  readonly presence: 'absent' | 'down' | 'running';
  /** Settings of the container that differ from the declared ones, e.g. `image` or `memory`: it must be made anew. */
  readonly settings: readonly string[];
  /**
   * Whether declared files, scripts and secrets are in place and the software has taken notice. False too when an earlier run
   * ended between `put` or `beforeStop` and `settled`.
   */
  readonly current: boolean;
  /** Secrets that differ and of which the group can't have two at a time, e.g. `erlang-cookie`. Such a service counts as not current. */
  readonly fullStop: readonly string[];
}

/** Effect of a changed file, script or secret on its service; the later in this list, the stronger. */
export type Effect = 'none' | 'reload' | 'restart';

/** A file, script or secret that was changed. */
export interface PutChange {
  readonly path: string;
  readonly effect: Effect;
}

/** How a service is asked whether it serves. */
export interface ReadyQuery {
  /** Hosts whose absence or trouble does not count, e.g. an alarm that they raise for all. Never the host that is asked. */
  readonly without: readonly string[];
  /** How long the answer may wait for the service to serve; without it, the answer is for now. */
  readonly waitSeconds?: number;
  /** Whether the sentence shall say why, at the price of some seconds. */
  readonly explain?: boolean;
}

/** Whether a service may stop now without loss to anybody. */
export type MayStop =
  | { readonly answer: 'yes' }
  | { readonly answer: 'not-yet' | 'unknown' | 'no'; readonly reason: string };

/** One service on one host. Every call throws `RollOutError` with a reason that does not name the host: the rules add it. */
export interface IServiceControl {
  readonly name: string;

  /** How the service stands. Waits, not for ever, for a container that starts to have its first files. Changes nothing. */
  inspect(): Promise<ServiceState>;

  /**
   * Throws when the software would not start with the files to come; all is as it was. Asked of each running service that
   * differs, also of one that is to be made anew. Resolves where the software that runs can't tell, e.g. since another image
   * comes. Lines on what another image does in another way; empty when there is nothing to tell.
   */
  check(): Promise<string>;

  /**
   * Puts files, scripts and secrets in place in the running container and tells what changed. What earlier runs changed
   * without coming to `settled` is told again, also when it is now as it was before.
   */
  put(): Promise<readonly PutChange[]>;

  /** Lets the software read its files again, while it serves. */
  reload(): Promise<void>;

  /** Stops the software in its own time and starts it with the files that are in place. Does not wait until it serves. */
  restart(): Promise<void>;

  /**
   * Makes the container anew, or for the first time, with declared settings, files and secrets; afterwards the service is
   * current. Data stays. Stops the old one in its own time. Does not wait until it serves.
   */
  replace(): Promise<void>;

  /** Stops the software in its own time; the container stays. */
  stop(): Promise<void>;

  /** Notes that the software has taken notice of what was put. */
  settled(): Promise<void>;

  /**
   * Undefined when it serves, else one sentence; also when the container is down. Members that count are the declared ones,
   * not those of an earlier deploy whose files are still in the container: a group grows and shrinks while it is asked.
   */
  ready(query: ReadyQuery): Promise<string | undefined>;

  /**
   * Whether the service may stop: `not-yet` and `unknown` are asked again, `no` fails. Yes without the method. Yes too when the
   * software in the container is not up, so that stopping it costs nothing: else no deploy could heal it. `unknown` is for software
   * that does not answer: where it does not serve either, it is stopped after its time.
   */
  mayStop?(): Promise<MayStop>;

  /**
   * Hands over what the service does for others (drain, lead), right before it stops. Notes that a restart is due first: if a
   * run ends after this, the next `inspect` says not current and the next `put` tells of a restart, which takes it back.
   */
  beforeStop?(): Promise<void>;

  /** Whether this service leads its group, so that it is better stopped last. */
  leads?(): Promise<boolean>;

  /** Why the container does not run, or ends again and again: one sentence that names the container. Undefined while it runs. */
  whyDown(): Promise<string | undefined>;
}

/** One host and the services on it, in declared order. */
export interface IHostControl {
  readonly name: string;
  readonly services: readonly IServiceControl[];
  /** Why the host takes no commands, with its name, e.g. since its machine does not boot. @default it takes them */
  readonly unreachable?: string;
}

/** A group of hosts that is rolled out as one. */
export interface IGroupControl {
  readonly name: string;
  /** In declared order. */
  readonly hosts: readonly IHostControl[];
  /** How long hosts may take to serve. */
  readonly readyTimeoutSeconds: number;
  /**
   * How long `mayStop` may say `not-yet`.
   * @default 300
   */
  readonly mayStopTimeoutSeconds?: number;
  /** Whether an earlier run did not come to its end: what it stopped is settled by this one. @default false */
  readonly resumed?: boolean;
  /**
   * Names of hosts in the order in which they are changed: all of a wave before the next one. Hosts in none come last.
   * @default - the declared order
   */
  readonly waves?: readonly (readonly string[])[];

  /** Tells the group that all of it serves. Lines of what that changed; empty when it changed nothing. */
  joined?(): Promise<string>;

  /** Spreads work over the group again after hosts have stopped or come, e.g. leaders. Lines to print. */
  settle?(): Promise<string>;
}

/** Machine that the rules run on, as far as they need it. */
export interface RollOutIo {
  /** Prints one line of progress. */
  print(line: string): void;
  /** Milliseconds since any fixed moment. */
  now(): number;
  pause(milliseconds: number): Promise<void>;
}
