/** Names the secrets of an app, and says what rotating one interrupts. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { abbreviate } from '../../core/model/text/abbreviated-list';
import { alignColumns } from '../../core/model/text/columns';
import { INTERRUPTIONS, SECRET_USES_FILE, SecretSource, SecretUse } from '../../rollout/stack/secret-uses';
import { Stack } from '../project/project';
import { createUnknownNameError, UsageError } from '../usage';

const MAX_NAMES = 8;
const EFFECTS: Readonly<Record<SecretUse['interruption'], string>> = {
  none: 'no restart',
  'possible-restart': 'no restart, unless a server requires one',
  restart: 'restarts one host at a time',
  'full-stop': 'ALL HOSTS STOP at once',
};
const SOURCES: Readonly<Record<SecretSource['kind'], string>> = {
  generated: 'generated',
  'private-key': 'generated',
  fetched: 'KMS or OOS',
  file: 'your file',
  supplied: 'your value',
};

/** A secret, with its uses in all stacks of the app. */
export interface StackSecret {
  /** The stack that generates it, or else the one that uses it. */
  readonly stack: string;
  /** The construct path of a generated secret, or else its group and its name on the hosts. */
  readonly name: string;
  readonly source: SecretSource;
  readonly uses: readonly SecretUse[];
  /** Selects one of the secrets that derive from `source`. @default that secret itself */
  readonly derivation?: string;
}

export function readSecrets(stacks: readonly Stack[]): readonly StackSecret[] {
  const files = stacks
    .map(({ directory }) => join(directory, SECRET_USES_FILE))
    .filter((file) => existsSync(file));
  const secrets = new Map<string, StackSecret & { readonly uses: SecretUse[] }>();
  for (const use of files.flatMap((file) => JSON.parse(readFileSync(file, 'utf8')) as SecretUse[])) {
    const { source } = use;
    const [stack, name] =
      'address' in source ? [source.stack, source.path] : [use.stack, `${use.group}/${use.name}`];
    const key = JSON.stringify([stack, name, source.kind]);
    const secret = secrets.get(key) ?? { stack, name, source, uses: [] };
    secret.uses.push(use);
    secrets.set(key, secret);
  }
  return [...secrets.values()].sort((one, other) => one.name.localeCompare(other.name, 'en'));
}

/**
 * Finds a secret by its name or the last parts of it, or else by a group and its name on those hosts. The
 * latter selects a derived secret alone.
 * @throws UsageError unless exactly one matches
 */
export function chooseSecret(secrets: readonly StackSecret[], name: string): StackSecret {
  const named = secrets.filter((each) => `/${each.name}`.endsWith(`/${name}`));
  const matching = named.length > 0 ? named : secrets.flatMap((each) => selectUse(each, name) ?? []);
  const exact = matching.filter((each) => each.name === name);
  const isInOneStack = new Set(matching.map(({ stack }) => stack)).size === 1;
  const [first, second] = isInOneStack && exact.length > 0 ? exact : matching;
  if (first === undefined)
    throw createUnknownNameError('secret', name, [...new Set(secrets.map((each) => each.name))]);
  if (second === undefined) return first;
  const choices = matching.map((each) => `\n  npx cdktf-brokers rotate ${each.stack} ${each.name}`);
  throw new UsageError(`Several secrets are named ${name}. Choose one:${choices.join('')}`);
}

function selectUse(secret: StackSecret, name: string): StackSecret | undefined {
  const source = secret.uses.find((use) => `${use.group}/${use.name}` === name)?.source;
  if (source?.kind !== 'generated' || source.derivation === undefined) return source && secret;
  const uses = secret.uses.filter(
    (use) => use.source.kind === 'generated' && use.source.derivation === source.derivation,
  );
  return { ...secret, name, uses, derivation: source.derivation };
}

/** Formats the secrets of one stack as a table. */
export function renderSecrets(secrets: readonly StackSecret[]): string {
  const rows = [
    { name: 'SECRET', source: 'SOURCE', effect: 'ROTATION' },
    ...secrets.map(({ name, source, uses }) => ({
      name,
      source: SOURCES[source.kind],
      effect: uses.some(({ whyFixed }) => whyFixed !== undefined)
        ? 'must not be rotated'
        : describeWorst(uses),
    })),
  ];
  return alignColumns(rows.map(({ name, source, effect }) => [name, source, effect])).join('\n');
}

/** Returns a line for each group that has the secret, or passwords that are derived from it. */
export function describeRotation({ stack, uses }: StackSecret): readonly string[] {
  const labelOf = (use: SecretUse): string =>
    use.stack === stack ? use.group : `${use.group}, at the next deploy of ${use.stack}`;
  return [...new Set(uses.map(labelOf))].map((label) => {
    const own = uses.filter((use) => labelOf(use) === label);
    return `  ${label}: ${describeWorst(own)} (${abbreviate([...new Set(own.map(({ name }) => name))], MAX_NAMES)})`;
  });
}

/** Returns the address of the resource to replace. @throws Error that says what to do instead */
export function requireRotatable(secret: StackSecret, deployCommand: string): string {
  const { name, source, uses } = secret;
  const [whyFixed] = uses.flatMap((use) => use.whyFixed ?? []);
  if (whyFixed !== undefined) throw new Error(`${name} must not be rotated: ${whyFixed}`);
  if ('address' in source) return source.address;
  const steps =
    source.kind === 'fetched'
      ? `Change ${source.reference}, then follow docs/security.md#refresh-a-fetched-secret`
      : `Change its ${source.kind === 'file' ? 'file' : 'variable or resource'}, then run: ${deployCommand}`;
  throw new Error(
    [
      `Nothing was changed, because you supply ${name}. A new value has this effect:`,
      ...describeRotation(secret),
      steps,
    ].join('\n'),
  );
}

function describeWorst(uses: readonly SecretUse[]): string {
  const found = INTERRUPTIONS.filter((each) => uses.some(({ interruption }) => interruption === each));
  return EFFECTS[found.at(-1) ?? 'none'];
}
