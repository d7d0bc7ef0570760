/**
 * Lists all that an image must have. Each key names one thing, such as `bash` or `the user kafka`.
 * Its value is a shell command that exits 0 in an image that has it.
 */
export type ImageNeeds = Readonly<Record<string, string>>;

/** An image, and its use. */
export interface NeededImage {
  readonly name: string;
  /** Key under which the user has named the image, e.g. `rabbitmq`. */
  readonly kind: string;
  readonly needs: ImageNeeds;
}

/** Needs each of these programs on the path. */
export function programs(...names: readonly string[]): ImageNeeds {
  return Object.fromEntries(names.map((name) => [name, `command -v ${name}`]));
}

/** Unpack and install the files of every service. */
const INSTALLING_PROGRAMS = programs('awk', 'cmp', 'find', 'flock', 'grep', 'sed', 'sha256sum', 'xargs');

/** Needs Bash, and a way to become the first of `users` that exists. BusyBox has a `setpriv` that cannot. */
export function serverOf(...users: readonly string[]): ImageNeeds {
  return {
    ...programs('bash'),
    'setpriv of util-linux': 'setpriv --reuid=0 true',
    [`the user ${users.join(' or ')}`]: users.map((user) => `id ${user}`).join(' || '),
  };
}

/** Needs a Java server from this project's Dockerfile of `kind`, and Python for its scripts. */
export function javaServer(kind: string): ImageNeeds {
  return {
    ...serverOf(kind),
    ...programs('java', 'python3'),
    [`the archives in /opt/${kind}/lib`]: `ls /opt/${kind}/lib/*.jar`,
  };
}

/** Lists all that the image of `service` must have. */
export function needsOf(service: { readonly imageNeeds?: ImageNeeds }): ImageNeeds {
  return { ...INSTALLING_PROGRAMS, ...service.imageNeeds };
}
