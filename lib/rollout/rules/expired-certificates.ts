/**
 * Hosts keep their open connections after the certificate between them has expired, but cannot open new ones.
 * So a host that restarts cannot rejoin until all have the renewed certificate.
 */
import { RollOutError } from './control';
import { Found, needsStop } from './missing-services';
import { Run, Target, ask, inParallel } from './targets';

/** Adds a full stop to the services that renew an expired certificate, unless reloads can do it. */
export function addFullStopForRenewal(all: readonly Found[]): readonly Found[] {
  const renewing = all.filter(({ state }) => state.renewsExpired !== undefined);
  if (!renewing.some(needsStop)) return all;
  return all.map((found) => {
    const { state } = found;
    if (state.renewsExpired === undefined) return found;
    return { ...found, state: { ...state, fullStop: [...state.fullStop, state.renewsExpired] } };
  });
}

/** @throws RollOutError if one of `stops` could not rejoin its cluster */
export async function assertCanRejoin({ group }: Run, stops: readonly Target[]): Promise<void> {
  if (group.hosts.length < 2) return;
  await inParallel(stops, async (target) => {
    const name = await ask(target, async (service) => service.findExpiredCertificate?.());
    if (name === undefined) return;
    throw new RollOutError(
      `${target.label}: not stopped, because ${name} has expired, so it could not rejoin. ` +
        'Deploy a renewed certificate.',
    );
  });
}
