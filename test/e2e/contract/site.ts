import type { ContractSettings } from '../apps/contract';
import { Container } from '../support/containers';
import { Deployment } from '../support/deployment';
import { RunningServer } from './row';

/** Holds a string that must contain no secret. */
export interface PublicText {
  readonly place: string;
  readonly text: string;
  /** Proves that the right text was read. */
  readonly sign: string;
}

/** Returns when a server last stopped and started. */
export type Restart = Pick<Container, 'stoppedAt' | 'startedAt'>;

/**
 * Describes everything platform-specific for the contract test. Servers are named `HOST` or `HOST-SERVICE`.
 */
export interface ISite {
  readonly place: Pick<ContractSettings, 'prefix' | 'subnet' | 'servers' | 'front' | 'series'>;
  serverOf(name: string): Promise<RunningServer>;
  restartsOf(names: readonly string[]): Promise<Restart[]>;
  /** Reads what the platform shows of the deployment, whose `servers` run. */
  publicTexts(servers: readonly string[], commandLines: string): Promise<readonly PublicText[]>;
  /** Names what a destroy must remove. The servers are among that. */
  leftovers(deployment: Deployment<ContractSettings>): Promise<readonly string[]>;
  /** Names the servers that have files on a disk. @default a destroy keeps no data */
  withData?(): Promise<readonly string[]>;
  /** Takes away what stands below the deployment. */
  remove?(): Promise<void>;
}

/** Names services as an `ISite` does. `services` must have all of each host. */
export function containerNames(services: readonly { host: string; service: string }[]): readonly string[] {
  return services.map(({ host, service }) =>
    services.filter((each) => each.host === host).length === 1 ? host : `${host}-${service}`,
  );
}
