/** Earlier versions block `clone3`, so programs in current images cannot start threads. */
export const MIN_DOCKER_VERSION = '20.10.10';

export function isTooOld(version: string): boolean {
  return version.localeCompare(MIN_DOCKER_VERSION, 'en', { numeric: true }) < 0;
}

/** A Docker package in a server's package sources. */
export interface DockerOffer {
  readonly version: string;
  readonly packages: readonly string[];
}

/**
 * Parses the output of `ssh-docker find`. Returns the first package that is new enough, or else the first.
 */
export function offerIn(text: string): DockerOffer | undefined {
  const offers = text
    .split('\n')
    .filter(Boolean)
    .map((line) => {
      const [version = '', ...packages] = line.split(' ');
      // Drops the epoch and the distribution's revision.
      return { version: /^(?:\d+:)?([\d.]*\d)/.exec(version)?.[1] ?? version, packages };
    });
  return offers.find(({ version }) => !isTooOld(version)) ?? offers[0];
}
