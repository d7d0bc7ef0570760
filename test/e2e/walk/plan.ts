/** Turns a seed into the steps of a random walk. Nothing here depends on a cluster or on the time. */
import { generator, shuffled } from '../checker/schedule';

/** The program declares one of these users at a time. */
export const GUESTS = ['first-guest', 'second-guest'] as const;

/** How the program differs from that of the first deploy. */
export interface Program {
  readonly hasOtherSetting: boolean;
  readonly hasOtherDeclarations: boolean;
  readonly isGrown: boolean;
  readonly hasTls: boolean;
}

export const FIRST_PROGRAM: Program = {
  hasOtherSetting: false,
  hasOtherDeclarations: false,
  isGrown: false,
  hasTls: false,
};

/** The steps that edit the program, and what each one toggles. */
const EDITS = {
  setting: 'hasOtherSetting',
  declarations: 'hasOtherDeclarations',
  grow: 'isGrown',
  shrink: 'isGrown',
  tls: 'hasTls',
} as const;

export type Kind = keyof typeof EDITS | 'restart' | 'replace' | `rotate ${string}`;

const DISTURBANCES = ['Ctrl-C', 'kill -9', 'killed server'] as const;
export type Disturbance = (typeof DISTURBANCES)[number];

/** A step, with all that is random about it. */
export interface Step {
  readonly kind: Kind;
  readonly disturbance: Disturbance;
  /** Whether the edit of the program is undone before the retry. */
  readonly isReverted: boolean;
  /** The program that the step starts to deploy. */
  readonly attempted: Program;
  /** The program at the end of the step. */
  readonly program: Program;
  /** Numbers in [0, 1) that choose the moment, the replaced host, the killed host and its downtime. */
  readonly draws: Readonly<Record<'line' | 'delay' | 'replaced' | 'killed' | 'downtime', number>>;
}

/** Lists the kinds of step for a product with these secrets. */
export function listKinds(secrets: readonly string[]): readonly Kind[] {
  const edits = Object.keys(EDITS) as (keyof typeof EDITS)[];
  return [...edits, 'restart', 'replace', ...secrets.map((name) => `rotate ${name}` as const)];
}

export function editsProgram(kind: Kind): kind is keyof typeof EDITS {
  return kind in EDITS;
}

/**
 * Yields steps endlessly, in rounds that each have all `kinds` in a new order. Growth and shrinking come
 * together, and either one is repeated if it is reverted, so each round ends with three hosts.
 * @throws Error if there are no kinds
 */
export function* planWalk(seed: number, kinds: readonly Kind[]): Generator<Step, never> {
  if (kinds.length === 0) throw new Error('a walk needs a kind of step');
  const random = generator(seed);
  const disturbances = deal(DISTURBANCES, random);
  const reverts = deal([true, false], random);
  let program = FIRST_PROGRAM;
  for (;;) {
    for (const kind of orderRound(kinds, random)) {
      let isReverted = editsProgram(kind) && reverts.next().value;
      const attempted = editsProgram(kind) ? { ...program, [EDITS[kind]]: !program[EDITS[kind]] } : program;
      do {
        if (!isReverted) program = attempted;
        const [line, delay, replaced, killed, downtime] = [random(), random(), random(), random(), random()];
        const draws = { line, delay, replaced, killed, downtime };
        yield { kind, disturbance: disturbances.next().value, isReverted, attempted, program, draws };
        isReverted = false;
      } while (program.isGrown !== attempted.isGrown);
    }
  }
}

/** Puts at most one step between growth and shrinking, because a larger cluster is slower. */
function orderRound(kinds: readonly Kind[], random: () => number): readonly Kind[] {
  const round = shuffled([...new Set(kinds.map((kind) => (kind === 'shrink' ? 'grow' : kind)))], random);
  const grow = round.indexOf('grow');
  if (grow < 0) return round;
  const end = grow + (random() < 0.5 ? 1 : 2);
  return [...round.slice(0, end), 'shrink', ...round.slice(end)];
}

/** Yields all `items` in a random order, again and again. */
function* deal<T>(items: readonly T[], random: () => number): Generator<T, never> {
  for (;;) yield* shuffled(items, random);
}

/** Names a step and its disturbance. */
export function describeStep({ kind, disturbance, isReverted, attempted }: Step): string {
  const name = kind === 'tls' ? `tls ${attempted.hasTls ? 'on' : 'off'}` : kind;
  return `${name}, ${disturbance}${isReverted ? ', reverted' : ''}`;
}
