import type { ContractSettings } from '../apps/contract';
import { Container } from '../support/containers';
import { Deployment } from '../support/deployment';
import { RunningServer } from './row';

/** Text that must not contain any secret. */
export interface PublicText {
  readonly place: string;
  readonly text: string;
  /** A substring that must be present, to prove that the right text was read. */
  readonly sign: string;
}

/** When a server last stopped and started. */
export type Restart = Pick<Container, 'stoppedAt' | 'startedAt'>;

/**
 * Describes everything platform-specific for the contract test. Servers are named `HOST` or `HOST-SERVICE`.
 */
export interface ISite {
  readonly place: Pick<ContractSettings, 'prefix' | 'subnet' | 'servers' | 'front' | 'series'>;
  serverOf(name: string): Promise<RunningServer>;
  /** Stops a server as an operator would. */
  stop(name: string): Promise<unknown>;
  restartsOf(names: readonly string[]): Promise<Restart[]>;
  /**
   * Collects the logs, process lists and other text that the platform exposes while `servers` are running.
   */
  publicTexts(servers: readonly string[], commandLines: string): Promise<readonly PublicText[]>;
  /** Lists everything that a destroy must remove, including the servers. */
  leftovers(deployment: Deployment<ContractSettings>): Promise<readonly string[]>;
  /** Lists the servers that have files on a disk. @default a destroy keeps no data */
  withData?(): Promise<readonly string[]>;
  /** Removes the infrastructure that the deployment runs on. */
  remove?(): Promise<void>;
}

/** Returns the names that an `ISite` uses for services. `services` must include all services of each host. */
export function containerNames(services: readonly { host: string; service: string }[]): readonly string[] {
  return services.map(({ host, service }) =>
    services.filter((each) => each.host === host).length === 1 ? host : `${host}-${service}`,
  );
}
