import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { isUnresolved } from '../../core/model/options/unresolved';
import { StaticShovelConfig } from '../config/static-shovels';
import { ILinkedCluster } from './link-endpoint';
import { resolveShovel, Shovel, ShovelUris, StaticShovelOptions } from './shovel';

/** The broker writes the name into headers unchanged, and cannot write other characters. */
const NAME = /^[A-Za-z0-9][A-Za-z0-9._ -]{0,99}$/;

/**
 * Checks a static shovel and fills in its defaults.
 * @throws ValidationError for a bad name or option, or identical source and destination
 */
export function resolveStaticShovel(
  subject: ErrorSubject,
  own: ILinkedCluster,
  name: string,
  options: StaticShovelOptions,
): Shovel {
  if (!NAME.test(name)) {
    throw new ValidationError(
      subject,
      `name of a static shovel must have at most 100 letters, digits, spaces and . _ -, got "${name}"`,
    );
  }
  const shovel = resolveShovel(subject, own, name, options, 'static-shovel');
  for (const { resource } of [shovel.source, shovel.destination]) {
    if (Object.values(resource).some(isUnresolved)) {
      throw new ValidationError(
        subject,
        'names must be known at synth: advanced.config has them escaped; use addShovel',
      );
    }
  }
  return shovel;
}

/** Returns the settings of a shovel in `advanced.config`. */
export function staticShovelConfig(shovel: Shovel, uris: ShovelUris): StaticShovelConfig {
  const { name, ackMode, reconnectDelaySeconds, prefetchCount, addForwardHeaders } = shovel;
  return {
    name,
    source: { uris: uris.source, ...shovel.source.resource },
    destination: { uris: uris.destination, resource: shovel.destination.resource },
    ackMode,
    reconnectDelaySeconds,
    prefetchCount,
    addForwardHeaders,
  };
}
