/** Lays out the values by which a diff shows a change. Terraform prints only those that differ. */
import { IResolveContext } from 'cdktf';
import { isDeepStrictEqual } from 'node:util';
import { HostAlias } from '../../core/model/hosts/host';
import { withPlaceholders } from '../../core/model/hosts/host-placeholders';
import { hasExpression } from '../../core/model/options/unresolved';
import { terraformText, TOKEN } from '../../core/terraform/expressions/text';
import { Effect, EFFECTS } from './effects';

/** Takes the place of `EFFECTS.noRestart` for users and their permissions. */
export const ACCESS = 'reconfigures access; a removal cuts off clients';
const ACCESS_NAME = /^(?:user|permission|topic permission) /;

/** A line of text, or the lines of a file. */
export type ShownValue = string | readonly string[];

/** One value of a diff. Its strings are escaped for Terraform. */
export interface DiffEntry {
  readonly effect: Effect;
  /** Such as `queue jobs in /`, or the name of a setting. */
  readonly name: string;
  readonly value: ShownValue;
}

/** A service, or the system of the machines. */
export interface ShownPart {
  readonly title: string;
  /** Whether its values need no title. @default false */
  readonly isUntitled?: boolean;
  readonly hosts: readonly ShownHost[];
}

export interface ShownHost extends HostAlias {
  readonly values: readonly DiffEntry[];
}

export function listDiffEntries(
  effect: Effect,
  values: Readonly<Record<string, ShownValue | undefined>>,
): readonly DiffEntry[] {
  return Object.entries(values).flatMap(([name, value]) =>
    value === undefined ? [] : { effect, name: terraformText(name), value: mapTexts(value, terraformText) },
  );
}

/**
 * Nests the values by their effect. Those of a part's first host stand for all, so adding a host changes none
 * of them, and `TITLE on HOST` has what differs there. What restarts nothing appears once for all parts.
 */
export function layOutDiff(context: IResolveContext, parts: readonly ShownPart[]): object {
  const top = new EffectSections(context);
  const titled = new Map<string, EffectSections>();
  const below = (title: string): EffectSections =>
    titled.getOrInsertComputed(title, () => new EffectSections(context));
  for (const { title, isUntitled = false, hosts } of parts) {
    const { shared, own } = compareHosts(hosts);
    for (const entry of shared)
      (isUntitled || entry.effect === EFFECTS.noRestart ? top : below(title)).add(entry, title);
    for (const { name, values } of own)
      for (const entry of values) below(`${title} on ${name}`).add(entry, title);
  }
  return {
    ...top.render(),
    ...Object.fromEntries([...titled].map(([title, each]) => [title, each.render()])),
  };
}

/** Two values count as the same if they differ only by the host's own name and address. */
function compareHosts(hosts: readonly ShownHost[]): {
  shared: readonly DiffEntry[];
  own: readonly ShownHost[];
} {
  const [first, ...others] = hosts;
  if (first === undefined) return { shared: [], own: [] };
  const keyOf = ({ effect, name }: DiffEntry): string => `${effect} ${name}`;
  const unmatched = others.map((host) => ({
    host,
    entries: new Map(host.values.map((each) => [keyOf(each), each])),
  }));
  const shared = first.values.map((entry) => {
    const key = keyOf(entry);
    // A single host must show what several would, but a queue that is named like the host keeps its name.
    const isLiteral =
      others.length === 0
        ? entry.effect === EFFECTS.noRestart
        : unmatched.every(({ entries }) => isDeepStrictEqual(entries.get(key)?.value, entry.value));
    const generalise = (host: ShownHost, { value }: DiffEntry): ShownValue =>
      isLiteral ? value : mapTexts(value, withPlaceholders(host));
    const value = generalise(first, entry);
    for (const { host, entries } of unmatched) {
      const own = entries.get(key);
      if (own === undefined) entries.set(key, { ...entry, value: 'not set' });
      else if (isLiteral || isDeepStrictEqual(generalise(host, own), value)) entries.delete(key);
    }
    return { ...entry, value };
  });
  return { shared, own: unmatched.map(({ host, entries }) => ({ ...host, values: [...entries.values()] })) };
}

class EffectSections {
  private readonly sections = new Map<string, Map<string, ShownValue>>();

  public constructor(private readonly context: IResolveContext) {}

  /** Skips an entry that it has already. Adds `title` to the name of one that differs. */
  public add(entry: DiffEntry, title: string): void {
    const { effect, name, value } = this.withKnownName(entry);
    const heading = effect === EFFECTS.noRestart && ACCESS_NAME.test(name) ? ACCESS : effect;
    const section = this.sections.getOrInsertComputed(heading, () => new Map());
    let key = name;
    while (!isDeepStrictEqual(section.getOrInsert(key, value), value)) key += ` (${title})`;
  }

  public render(): object {
    return Object.fromEntries([...this.sections].map(([key, values]) => [key, Object.fromEntries(values)]));
  }

  /** One unknown key would hide the whole section, so the key quotes an expression, and the value has it. */
  private withKnownName(entry: DiffEntry): DiffEntry {
    let value = entry.value;
    const name = entry.name.replace(TOKEN, (token) => {
      const resolved = String(this.context.resolve(token));
      if (hasExpression(resolved)) value = `${entry.name}: ${String(entry.value)}`;
      return terraformText(resolved);
    });
    return { ...entry, name, value };
  }
}

function mapTexts(value: ShownValue, change: (text: string) => string): ShownValue {
  return typeof value === 'string' ? change(value) : value.map(change);
}
