/**
 * The interfaces that a platform gives the roll-out: a group of hosts, each with its services.
 * The platform reaches the services. The rules in `roll-out.ts` decide what to ask and when.
 *
 * A run may be killed between calls or during one.
 * So every call must be repeatable, and `inspect` must report all remaining work.
 */
import { StopReason } from '../../core/model/hosts/service';
import { Cause } from '../../core/model/product/remedy';
import { Amount } from './amounts';

/** A failure that is printed as a sentence or a few lines, without a stack trace. Contains no secret. */
export class RollOutError extends Error {}

/** The state of a service before any change. */
export interface ServiceState {
  /**
   * - `absent`: there is no container.
   * - `down`: the container has exited, or keeps restarting.
   * - `running`: the container accepts commands, whether or not the software is healthy.
   */
  readonly presence: 'absent' | 'down' | 'running';
  /** Container settings that differ, e.g. `image` or `memoryMiB`. Any of them needs a new container. */
  readonly settings: readonly string[];
  /**
   * Whether the declared files, scripts and secrets are installed and applied.
   * Also false when an earlier run ended after `put` or `beforeStop`, but before `markFilesApplied`.
   */
  readonly current: boolean;
  /**
   * Differing secrets that must be equal across the group, e.g. `erlang-cookie`.
   * A service with such a secret is not current.
   */
  readonly fullStop: readonly string[];
  /** Whether `settings` has one of the machine, which is then changed in place. @default false */
  readonly changesMachine?: boolean;
  /** Whether a differing file is already known to need a restart. `put` may find more. @default false */
  readonly needsRestart?: boolean;
  /** Whether only declarations differ, such as queues and users with their passwords. @default false */
  readonly hasOnlyNewDeclarations?: boolean;
  /** Whether it has all files from an earlier run, which did not see it healthy with them. @default false */
  readonly isUnconfirmed?: boolean;
  /** Names an expired certificate between the hosts that the declared files renew. @default none */
  readonly renewsExpired?: string;
}

/** Effect of a changed file, script or secret on its service, from weakest to strongest. */
export type Effect = 'none' | 'reload' | 'restart';

/** A file, script or secret that was changed. */
export interface PutChange {
  readonly path: string;
  readonly effect: Effect;
  /** Set if a command asks for the effect, and nothing has changed. `path` is then its reason. */
  readonly isRequested?: true;
}

/** Options of a readiness check. */
export interface ReadyQuery {
  /** Other hosts whose absence or errors are ignored, e.g. an alarm that they raise for all. */
  readonly without: readonly string[];
  /** How long to wait for the service to become ready. Without it, the answer is immediate. */
  readonly waitSeconds?: number;
  /** For how long the host repeats a failed check, within one command. Needs `hasCommandQuota`. */
  readonly retrySeconds?: number;
  /** Whether to give all reasons, which takes some seconds. */
  readonly explain?: boolean;
  /** Whether to pass despite a condition that only stops writes, such as an alarm on any host. */
  readonly ignoresAlarms?: boolean;
}

/** Why a readiness check has failed, as data. */
export interface Fault {
  readonly causes: readonly Cause[];
  /** Whether an operator has taken the service out of service, e.g. by draining it. */
  readonly isOutOfService: boolean;
}

/** A cause with the host that has it. */
export type PlacedCause = Cause & { readonly host: string };

/** Whether a service may stop now without loss to anybody. */
export type MayStop =
  | { readonly answer: 'yes' }
  | { readonly answer: 'not-yet' | 'unknown' | 'no'; readonly reason: string };

/** Distinguishes the data of one cluster from that of any other. */
export interface ClusterIdentity {
  /** 32 hexadecimal digits. */
  readonly id: string;
  /** `upgraded` says that an earlier release, which had no ids, has bootstrapped the cluster. */
  readonly origin: 'bootstrapped' | 'upgraded';
  /** The replica sets that the cluster had at its last deploy. */
  readonly replicaSets: readonly string[];
}

/** The state of a service's data folder. */
export interface DataState {
  /**
   * - `missing`: its disk is there, but the folder is not.
   * - `unmounted`: the disk on which it was is not mounted.
   * - `unknown`: it cannot be read before the service starts, e.g. on a disk that is still being attached.
   */
  readonly folder: 'present' | 'missing' | 'unmounted' | 'unknown';
  /** The identity in the folder. @default it has none */
  readonly stored?: ClusterIdentity;
  /** The identity that the host has recorded outside the folder. @default the service was never healthy */
  readonly record?: ClusterIdentity;
  /** Whether a folder without an identity has files from before the time that `inspect` was given. */
  readonly hasOlderFiles: boolean;
  /** Why the host does not start the service, with the fix. @default nothing keeps it from starting */
  readonly problem?: string;
}

/** The data folder of a service. All calls work whether the service runs or not. */
export interface IDataControl {
  /**
   * Names the services that hold replicas of the same messages.
   * Is undefined for a service with metadata only, such as a controller.
   */
  readonly replicaSet: string | undefined;
  /** Changes no data. @param sinceSeconds see `DataState.hasOlderFiles` */
  inspect(sinceSeconds: number): Promise<DataState>;
  createFolder(): Promise<void>;
  /** Writes `identity` into the folder. */
  store(identity: ClusterIdentity): Promise<void>;
  /** Stores `identity`, and records it on the host. The server then does not bootstrap, for `reason`. */
  record(identity: ClusterIdentity, reason: string): Promise<void>;
  /** Removes the record, so that the server may bootstrap a cluster. */
  forget(): Promise<void>;
}

/** The files and container settings that a service had before a change. */
export interface IPreviousState {
  /** Counts how often the software has exited since its restart. */
  countExits(): Promise<number>;
  /** Stops the software, and starts it in this state. Does not wait until it is healthy. */
  restore(): Promise<void>;
  /** Undoes `put` before the software has reloaded or restarted. */
  uninstall(): Promise<void>;
  /** Deletes the copy. Never throws. */
  discard(): Promise<void>;
}

/** One service on one host. A failing call throws `RollOutError`, to which the rules add the host's name. */
export interface IServiceControl {
  readonly name: string;
  /** @default it stores no data of a cluster */
  readonly data?: IDataControl | undefined;
  /** What the last call of `ready` has found. @default it has passed */
  readonly fault?: Fault | undefined;
  /** Whether its commands count against a daily quota, so that waits must poll rarely. @default false */
  readonly hasCommandQuota?: boolean;

  /**
   * Returns the service's state. Waits a limited time for a starting container's first files.
   * May deliver scripts and files that need no reload or restart.
   */
  inspect(): Promise<ServiceState>;

  /**
   * Throws when the software would not start with the new files. Changes nothing.
   * Called for each running service that differs, even one that will be replaced.
   * Passes when the running software cannot check them, e.g. because the image changes.
   * @returns lines on how a new image behaves differently, or an empty string
   */
  check(): Promise<string>;

  /**
   * Copies its state before `put` or `replace`. Returns undefined if the change restarts nothing, and if
   * there is no safe way back: after an upgrade, or a change that may rewrite data.
   */
  keepPrevious?(): Promise<IPreviousState | undefined>;

  /**
   * Installs files, scripts and secrets in the running container, and returns the changes.
   * Includes changes of earlier runs that never reached `markFilesApplied`, even if they were reverted.
   */
  put(): Promise<readonly PutChange[]>;

  /** Makes the software reload its files without stopping. Returns its output. */
  reload(): Promise<string>;

  /**
   * Stops the software gracefully, if it runs, and starts it with the installed files.
   * Does not wait until it is healthy.
   */
  restart(): Promise<void>;

  /**
   * Creates or replaces the container with the declared settings, files and secrets. The service is then
   * current. Stops the old container gracefully and keeps its data. Does not wait until it is ready.
   */
  replace(): Promise<void>;

  /** Stops the software gracefully. The container stays. */
  stop(): Promise<void>;

  /** Records that the software has applied the changes of `put`. */
  markFilesApplied(): Promise<void>;

  /**
   * Returns undefined when the service is ready, otherwise one sentence, even if the container is down.
   * Only declared members count, even if the container still has an earlier deploy's files, because this is
   * also called while a group grows or shrinks.
   */
  ready(query: ReadyQuery): Promise<string | undefined>;

  /**
   * Whether the service may stop. `not-yet` and `unknown` are retried, `no` fails, and no method means yes.
   * Software that is down must answer yes: stopping it costs nothing, and lets a deploy fix it. `unknown`
   * means that the software does not answer. If it is also unhealthy, it is stopped after the timeout.
   */
  mayStop?(): Promise<MayStop>;

  /**
   * Drains the service or transfers its leadership, right before it stops. First records that a restart is
   * due.
   * If the run then ends, the next `inspect` reports not current. The next `put` asks for a restart, which
   * undoes the drain.
   */
  beforeStop?(): Promise<void>;

  /**
   * Throws when the service has a new certificate that clients would reject, and restores the previous one.
   * Checks the `files` of a service that may still be starting, or the `listeners` of a healthy one.
   */
  verify?(what: 'files' | 'listeners'): Promise<void>;

  /** Names an expired certificate with which it and the other hosts verify each other. */
  findExpiredCertificate?(): Promise<string | undefined>;

  /** Whether this service leads its group, so that it is better stopped last. */
  leads?(): Promise<boolean>;

  /**
   * Says in one sentence, with the container's name, why it is down or keeps restarting.
   * Returns undefined while it runs.
   */
  whyDown(): Promise<string | undefined>;
}

/** A data disk that people can roll back to a snapshot. Its host starts no service then, until `accept`. */
export interface IDiskControl {
  /**
   * Returns the time of its data in seconds since 1970, 0 if unknown, or undefined if it was not rolled back.
   */
  readRollbackTime(): Promise<number | undefined>;
  /** Lets the services start on the disk as it is. Does not wait for them. */
  accept(): Promise<void>;
}

/** One host and the services on it, in declared order. */
export interface IHostControl {
  readonly name: string;
  readonly services: readonly IServiceControl[];
  /** Why the host is unreachable, e.g. a failed boot. Names the host. @default it is reachable */
  readonly unreachable?: string;
  /** Whether it is unreachable only because this computer has no access. @default false */
  readonly isUnknown?: boolean;
  /** @default nothing rolls its data back */
  readonly disk?: IDiskControl;
}

/** Tells monitoring which hosts are stopped on purpose. No call fails. */
export interface IPlannedStops {
  /** Silences the alerts for `host`, until `end` or for a bounded time. */
  begin(host: string): Promise<void>;
  /** Does nothing for a host that is not silenced. */
  end(host: string): Promise<void>;
  /** Silences `hosts` for a bounded time after this process, until a later step starts or forgets them. */
  leaveStopped(hosts: readonly string[], reason: StopReason): Promise<void>;
}

/** A group of hosts that is rolled out as one. */
export interface IGroupControl {
  readonly name: string;
  /** In declared order. */
  readonly hosts: readonly IHostControl[];
  /** How long hosts may take to become healthy. */
  readonly readyTimeoutSeconds: number;
  /** The user's option of that name. Some steps replace it with a fixed time. @default there is none */
  readonly declaredTimeoutSeconds?: number;
  /** Whether the timeouts count from the last progress. @default false */
  readonly waitsForProgress?: boolean;
  /**
   * How long `mayStop` may say `not-yet`.
   * @default 300, or `readyTimeoutSeconds` if that is more
   */
  readonly mayStopTimeoutSeconds?: number;
  /** Whether an earlier run was left unfinished, so that this run must call `settle`. @default false */
  readonly resumed?: boolean;
  /** Whether this is the group's first deploy, in which hosts are expected to be starting. @default false */
  readonly isNew?: boolean;
  /**
   * Host names in waves. Each wave is changed before the next, and unlisted hosts come last.
   * @default - the declared order
   */
  readonly waves?: readonly (readonly string[])[];

  /** @default monitoring is not notified */
  readonly plannedStops?: IPlannedStops;

  /** Name of the service in which the group's commands run. @default any service */
  readonly commandService?: string;

  /**
   * Waits for the removal of a host that a killed deploy has begun, and that goes on in one of `hosts`.
   * @returns whether there was one
   */
  awaitLeave?(hosts: readonly string[], io: RollOutIo): Promise<boolean>;

  /** Throws when the group cannot accept its changes. Runs in `host`, and returns lines to print. */
  check?(host: string): Promise<string>;

  /** Returns lines that name what is unavailable while `services` of `host` are stopped. Never throws. */
  unavailableWithout?(host: string, services: readonly string[]): Promise<readonly string[]>;

  /** Describes each kept value that a restart of a service would lose. Throws if that is unknown. */
  listLostByRestart?(host: string, service: string): Promise<readonly string[]>;

  /** Finds in the output of a reload what the user must know, such as a reverted password. */
  listReloadWarnings?(output: string): readonly string[];

  /** Returns lines with the commands that help with `causes`. */
  advise?(causes: readonly PlacedCause[]): readonly string[];

  /** Applies in `host` the declarations that do not need the `unhealthy` hosts. Returns lines to print. */
  declareWithout?(host: string, unhealthy: readonly string[]): Promise<string>;

  /** Notifies the group that all hosts are healthy. Returns a line for each resulting change. */
  joined?(): Promise<string>;

  /** Whether `joined` applies the declarations for all hosts, in place of a reload. @default false */
  readonly sharesDeclarations?: boolean;

  /** Asks all servers how far they are with loading and copying data. Never throws. */
  measureProgress?(): Promise<readonly Amount[]>;

  /** Says how far `joined`, `settle` or a drain is, or returns an empty string. */
  describeProgress?(): Promise<string>;

  /** Rebalances work, e.g. leaders, after hosts have stopped or joined. Returns lines to print. */
  settle?(): Promise<string>;

  /** Returns lines to print at the end of a roll-out, on problems that do not fail it. Never throws. */
  warnings?(): Promise<string>;

  /** Says why clients cannot write, and what helps. Returns nothing if they can. Never throws. */
  describeFailingWrites?(): Promise<string | undefined>;
}

/** The console and the clock that the rules use. */
export interface RollOutIo {
  /** Prints one line of progress. */
  print(line: string): void;
  /** Milliseconds since any fixed moment. */
  now(): number;
  pause(milliseconds: number): Promise<void>;
}
