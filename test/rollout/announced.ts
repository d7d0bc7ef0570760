/** Interprets a diff as a user does: by the keys under which something has changed. */
import { isDeepStrictEqual } from 'node:util';
import { Effect, EFFECTS } from '../../lib/rollout/delivery/effects';
import { PLACEMENT } from '../../lib/rollout/delivery/shown-group';
import { ACCESS } from '../../lib/rollout/delivery/shown-texts';

/** The triggers of a group's roll-out, from a synthesised stack or from a state. */
export type Triggers = Readonly<Record<string, Readonly<Record<string, unknown>> | undefined>> & {
  readonly [PLACEMENT]: Readonly<Record<string, string>>;
};

/** What a diff says about one service on one host. */
export interface Announcement {
  readonly service: string;
  readonly host: string;
  /** The strongest effect among the changed values of the service and of its machine. */
  readonly effect: Effect | 'starts' | 'stops' | 'unchanged';
}

/** Picks the triggers of roll-outs among those of all resources. */
export function rollOutsAmong(triggers: readonly unknown[]): readonly Triggers[] {
  return triggers.filter((each): each is Triggers => PLACEMENT in Object(each));
}

/** Lists what the diff between two versions of a stack announces for each of its services. */
export function announced(before: readonly Triggers[], after: readonly Triggers[]): readonly Announcement[] {
  const places = new Set([...before, ...after].flatMap((group) => Object.keys(group[PLACEMENT])));
  return [...places].map((place) => {
    const [service = '', host = ''] = place.split(' on ');
    const [from, to] = [before, after].map((groups) => groups.find((group) => place in group[PLACEMENT]));
    if (from === undefined) return { service, host, effect: 'starts' };
    if (to === undefined) return { service, host, effect: 'stops' };
    const titles = [`service ${service}`, 'system'].flatMap((title) => [title, `${title} on ${host}`]);
    const valuesOf = (group: Triggers, effect: Effect): unknown[] => [
      ...titles.map((title) => group[title]?.[effect]),
      ...(effect === EFFECTS.noRestart ? [group[ACCESS]] : []),
      ...(effect === EFFECTS.noRestart || !(`service ${service}` in group) ? [group[effect]] : []),
    ];
    const changed = Object.values(EFFECTS).filter(
      (effect) => !isDeepStrictEqual(valuesOf(from, effect), valuesOf(to, effect)),
    );
    return { service, host, effect: changed.at(-1) ?? 'unchanged' };
  });
}
