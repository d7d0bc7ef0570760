import { omitUndefined } from '../options/options';
import { Product } from '../product/product';
import { SoftwareVersion } from '../product/software-version';
import { ChangeEffect, FileSpec, HealthCheck, SCRIPTS_DIRECTORY, ServiceSpec, SoftwareSpec } from './service';

/**
 * Capabilities for an entry point that changes the owner of files and then switches to that user. The
 * container's init runs as root and forwards the stop signal.
 */
export const SWITCHING_USER: readonly string[] = [
  'CHOWN',
  'DAC_OVERRIDE',
  'FOWNER',
  'KILL',
  'SETGID',
  'SETUID',
];

/** The parts of a service in which the servers of products differ. */
export interface Server extends Omit<
  ServiceSpec,
  'name' | 'software' | 'command' | 'capabilities' | 'volumes' | 'healthCheck' | 'openFiles'
> {
  /** @default the kind of the product */
  readonly name?: string;
  /** @default the title of the product, and the look of a broker */
  readonly software?: Partial<Pick<SoftwareSpec, 'label' | 'look' | 'versionIsChecked'>>;
  /** Arguments of the script `KIND-entrypoint`. @default none */
  readonly arguments?: readonly string[];
  /** @default every 30 s, with a timeout of 5 s and a start period of 120 s */
  readonly healthCheck: Pick<HealthCheck, 'command'> & Partial<HealthCheck>;
}

/** Describes the container of a server, which keeps its data in `/var/lib/KIND`. */
export function serverService(
  { kind, title, storageSettings }: Pick<Product, 'kind' | 'title' | 'storageSettings'>,
  { version, openFiles }: { readonly version: SoftwareVersion; readonly openFiles?: number | undefined },
  { name = kind, software, arguments: args = [], healthCheck, ...server }: Server,
): ServiceSpec {
  const {
    command,
    intervalSeconds = 30,
    timeoutSeconds = 5,
    retries = 3,
    startPeriodSeconds = 120,
  } = healthCheck;
  return {
    name,
    software: {
      kind,
      label: title,
      look: 'broker',
      version: version.line,
      ...(version.toString() !== version.line && { release: version.toString() }),
      versionIsChecked: false,
      ...software,
    },
    command: [`${SCRIPTS_DIRECTORY}/${kind}-entrypoint`, ...args],
    capabilities: SWITCHING_USER,
    volumes: [{ name: 'data', mountPath: `/var/lib/${kind}` }],
    healthCheck: { command, intervalSeconds, timeoutSeconds, retries, startPeriodSeconds },
    ...omitUndefined({ openFiles, storageSettings }),
    ...server,
  };
}

/** Describes a world-readable file that root owns. */
export function readableFile(path: string, text: string, onChange: ChangeEffect): FileSpec {
  return { path, text, mode: '0644', owner: 'root', onChange };
}

/** Describes a file that only `owner` may read. */
export function privateFile(path: string, text: string, onChange: ChangeEffect, owner = 'root'): FileSpec {
  return { path, text, mode: '0600', owner, onChange };
}
