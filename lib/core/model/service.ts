import { NamedSecret } from './secret';

/** A program with its arguments, as an absolute path and words; no shell reads them. */
export type Command = readonly string[];

/** Action of a running service that makes a changed file or secret count. Ordered from mildest to strongest. */
export type ChangeEffect = 'none' | 'reload' | 'restart';

/** One configuration file inside the container. */
export interface FileSpec {
  /** Absolute path. */
  readonly path: string;
  /** UTF-8 text; secrets stand in it as placeholders (see `secretPlaceholder`). */
  readonly text: string;
  /** Parts by name that a diff shows of a text that is too long for it. @default the text */
  readonly shownAs?: Readonly<Record<string, string>>;
  /** Octal, e.g. `0644`. */
  readonly mode: string;
  /** User and group that own the file, e.g. `root` or `rabbitmq`; it exists in the image. */
  readonly owner: string;
  readonly onChange: ChangeEffect;
}

/** An executable under `/opt/brokers/bin` of the container. */
export interface ScriptSpec {
  readonly name: string;
  readonly text: string;
}

/** A port that a service listens on, and who needs to reach it. */
export interface PortSpec {
  readonly name: string;
  /** `vrrp` is IP protocol 112 and has no port numbers. */
  readonly protocol: 'tcp' | 'udp' | 'vrrp';
  /** First port; 0 for `vrrp`. */
  readonly from: number;
  /** Last port, inclusive; equal to `from` for a single one. */
  readonly to: number;
  /** `clients`: applications; `operators`: people and monitoring; `group`: the other hosts of the same group only. */
  readonly audience: 'clients' | 'operators' | 'group';
}

/** Data that outlives the container. */
export interface VolumeSpec {
  readonly name: string;
  /** Absolute path inside the container. */
  readonly mountPath: string;
  /**
   * Whether every host of the group that names it mounts the same one, at the same time. Its name is then unique in the
   * topology. Only one platform can do that: where all hosts are on one machine.
   * @default false: each host has its own
   */
  readonly shared?: boolean;
}

/**
 * A command that exits 0 while the container works, for people who look at the engine: deploys, proxies and load balancers ask for
 * themselves. It runs for as long as the container does, and each time takes an engine a tenth of a second of a processor.
 */
export interface HealthCheck {
  readonly command: readonly string[];
  readonly intervalSeconds: number;
  readonly timeoutSeconds: number;
  /** Failures in a row before the container counts as unhealthy. */
  readonly retries: number;
  /** Failures in this time after a start do not count. */
  readonly startPeriodSeconds: number;
}

/** Software that a service runs. */
export interface SoftwareSpec {
  /** Names the software where people choose by it, e.g. images and machines: `rabbitmq`, `rocketmq-broker`. */
  readonly kind: string;
  /** Name as people know it, e.g. `RabbitMQ`. */
  readonly label: string;
  /** Look of its box in a picture. */
  readonly look: 'broker' | 'proxy';
  /** Version line, e.g. `4.3`. */
  readonly version: string;
  /** Default version of an earlier release, where nobody has chosen one. Its image runs where `version` has none. @default none */
  readonly formerVersion?: string;
  /** Whether a deploy checks that this version runs; of others, what an image has may differ. */
  readonly versionIsChecked: boolean;
}

/** How a platform asks a running service. Each command runs in the service's container. */
export interface ServiceOperations {
  /**
   * Exits 0 when the service serves, otherwise prints one sentence on standard error. A platform appends `--wait SECONDS`,
   * which allows it to wait that long, `--explain`, which asks for all reasons, and `--without HOST` for each host whose
   * absence or trouble does not count.
   */
  readonly ready: Command;
  /**
   * Exits 0 when stopping this service now costs nobody anything. 75: not yet, ask again; 69: the software does not answer; any other
   * code: no. Each prints one sentence on standard error.
   * @default it may stop at any time
   */
  readonly mayStop?: Command;
  /** Run before an orderly stop: drains, or hands the lead over. Idempotent. @default nothing to do */
  readonly beforeStop?: Command;
  /** Exits 0 while this service leads others of its group, which then stop before it. @default none leads */
  readonly leads?: Command;
  /**
   * Exits 0 when the software would start with its changed files, otherwise prints one sentence on standard error. Run before
   * they are put in place, with a folder appended that has them under their paths.
   * @default the software finds out
   */
  readonly check?: Command;
  /**
   * Exits 0 when the running software may be followed by the declared version, otherwise prints one sentence on standard error.
   * Asked before anything is stopped for another image. What it prints on standard output is told to whoever deploys.
   * @default any version may follow
   */
  readonly upgrade?: Command;
  /** Makes the running software read its changed files. @default it reads them by itself */
  readonly reload?: Command;
  /**
   * Prints one line with the software, its release, and what it does for others of its group, e.g. `HAProxy 3.2.4, holds 10.0.0.20`.
   * @default nothing is told
   */
  readonly describe?: Command;
  /**
   * Time limit of each command, in seconds.
   * @default 3600 for `beforeStop` and `reload`, 180 for the others
   */
  readonly limitSeconds?: Readonly<Partial<Record<ServiceCommand, number>>>;
  /**
   * Finds in the container's log why the software ended. The first pattern that matches gives the reason.
   * @default the last lines of the log
   */
  readonly failures?: readonly FailurePattern[];
}

/** Names a command of `ServiceOperations`. */
export type ServiceCommand = Exclude<keyof ServiceOperations, 'limitSeconds' | 'failures'>;

/** Lists the commands among `operations`. */
export function commandsOf(operations: ServiceOperations): readonly Command[] {
  const { limitSeconds: _limits, failures: _failures, ...commands } = operations;
  return Object.values(commands);
}

/** Recognises why software ended. It is no command, since a container that has ended runs none. */
export interface FailurePattern {
  /** JavaScript regular expression with the flags `gm`. Each match adds its group `reason`. */
  readonly pattern: string;
  /** Whether a match proves a failed start, even in a container that runs again. */
  readonly fatal: boolean;
}

/** One container of a host, with all that belongs to it: pure data, the same on every platform. */
export interface ServiceSpec {
  /**
   * Unique on the host, e.g. `broker-a`. Unit, container, folder and volumes are named after it where a host has several
   * services.
   */
  readonly name: string;
  readonly software: SoftwareSpec;
  /** Replaces the image's entry point. */
  readonly command: Command;
  readonly environment: Readonly<Record<string, string>>;
  /** Linux capabilities without the `CAP_` prefix; all others are dropped. */
  readonly capabilities: readonly string[];
  readonly volumes: readonly VolumeSpec[];
  readonly healthCheck: HealthCheck;
  /** Time for an orderly stop before the container is killed. */
  readonly stopTimeoutSeconds: number;
  /** Hard memory limit; none when absent. */
  readonly memoryMiB?: number;
  /** Memory that it needs, where it has no hard limit. @default not known */
  readonly reservedMemoryMiB?: number;
  /** Soft and hard limit of open files; the engine's own when absent. */
  readonly openFiles?: number;
  readonly files: readonly FileSpec[];
  readonly scripts: readonly ScriptSpec[];
  readonly secrets: readonly ServiceSecret[];
  readonly ports: readonly PortSpec[];
  readonly operations: ServiceOperations;
}

/** Settings of a container that its service declares. */
export type ServiceSettings = Pick<
  ServiceSpec,
  | 'command'
  | 'environment'
  | 'capabilities'
  | 'healthCheck'
  | 'stopTimeoutSeconds'
  | 'memoryMiB'
  | 'openFiles'
>;

/** A secret as the container of a service has it, a file under `SECRETS_DIRECTORY`. */
export interface ServiceSecret extends NamedSecret {
  /**
   * Effect of a changed value, besides that of the files that it stands in. `full-stop`: all hosts of the group stop before one
   * of them starts with the new value.
   * @default 'none'
   */
  readonly onChange?: ChangeEffect | 'full-stop';
}

/** Where the platform puts the delivered files of a service; `install-files` renders them to their own paths. */
export const DELIVERY_DIRECTORY = '/etc/brokers/delivered';
/** Where the platform puts one file a secret, named after it, mode 0400. */
export const SECRETS_DIRECTORY = '/etc/brokers/secrets';
/** Where scripts live. */
export const SCRIPTS_DIRECTORY = '/opt/brokers/bin';
