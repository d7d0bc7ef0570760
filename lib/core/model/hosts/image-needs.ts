import { omitUndefined } from '../options/options';
import type { ImageNeeds, ServiceSpec } from './service';

/** An image and its requirements. */
export interface NeededImage {
  readonly name: string;
  /** Key under which the user has named the image, e.g. `rabbitmq`. */
  readonly kind: string;
  readonly needs: ImageNeeds;
  /** The image must start with this limit. @default the engine's own limit */
  readonly openFiles?: NeededOpenFiles;
}

/** The limit of open files that a service sets. */
export interface NeededOpenFiles {
  /** Names the service in an error, e.g. `HAProxy on front-1`. */
  readonly service: string;
  readonly count: number;
  readonly source?: ServiceSpec['openFilesSource'];
}

/** Requires each of these programs on the path. */
export function programs(...names: readonly string[]): ImageNeeds {
  return Object.fromEntries(names.map((name) => [name, `command -v ${name}`]));
}

/** The programs that unpack and install the files of every service. */
const INSTALLING_PROGRAMS = programs('awk', 'cmp', 'find', 'flock', 'grep', 'sed', 'sha256sum', 'xargs');

/** Requires Bash, and a way to switch to the first of `users` that exists. BusyBox's `setpriv` cannot. */
export function serverOf(...users: readonly string[]): ImageNeeds {
  return {
    ...programs('bash'),
    'setpriv of util-linux': 'setpriv --reuid=0 true',
    [`the user ${users.join(' or ')}`]: users.map((user) => `id ${user}`).join(' || '),
  };
}

/** Requires a Java server from this project's Dockerfile for `kind`, and Python for its scripts. */
export function javaServer(kind: string): ImageNeeds {
  return {
    ...serverOf(kind),
    ...programs('java', 'python3'),
    [`the archives in /opt/${kind}/lib`]: `ls /opt/${kind}/lib/*.jar`,
  };
}

/** Returns all requirements for the image of `service`. */
export function needsOf(hostName: string, service: ServiceSpec): Pick<NeededImage, 'needs' | 'openFiles'> {
  const { software, imageNeeds, openFiles: count, openFilesSource: source } = service;
  const needs = { ...INSTALLING_PROGRAMS, ...imageNeeds };
  if (count === undefined) return { needs };
  return {
    needs,
    openFiles: { service: `${software.label} on ${hostName}`, count, ...omitUndefined({ source }) },
  };
}
