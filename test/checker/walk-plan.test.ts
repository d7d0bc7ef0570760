import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { readOptions } from '../e2e/walk/options';
import { describeStep, editsProgram, FIRST_PROGRAM, Kind, listKinds, planWalk, Step } from '../e2e/walk/plan';

const KINDS = listKinds(['inner-password', 'user-passwords']);

function first(count: number, seed: number, kinds: readonly Kind[] = KINDS): Step[] {
  const plan = planWalk(seed, kinds);
  return Array.from({ length: count }, () => plan.next().value);
}

describe('the plan of a random walk', () => {
  it('is the same for the same seed, and differs for another', () => {
    expect(first(50, 7)).toEqual(first(50, 7));
    expect(first(50, 7).map(describeStep)).not.toEqual(first(50, 8).map(describeStep));
    expect(first(10, 7).map(describeStep)).toMatchInlineSnapshot(`
      [
        "grow, killed server, reverted",
        "grow, Ctrl-C",
        "rotate inner-password, kill -9",
        "shrink, kill -9",
        "restart, killed server",
        "tls on, Ctrl-C",
        "rotate user-passwords, killed server",
        "replace, Ctrl-C",
        "setting, kill -9, reverted",
        "declarations, killed server",
      ]
    `);
  });

  it('begins with every kind and every disturbance, and turns TLS on first', async () => {
    await fc.assert(
      fc.property(fc.integer(), (seed) => {
        // Growth and shrinking may each be reverted once.
        const steps = first(KINDS.length + 2, seed);
        expect(new Set(steps.map(({ kind }) => kind))).toEqual(new Set(KINDS));
        expect(new Set(steps.map(({ disturbance }) => disturbance)).size).toBe(3);
        expect(steps.filter(({ isReverted }) => isReverted).length).toBeGreaterThan(1);
        expect(steps.find(({ kind }) => kind === 'tls')?.attempted.hasTls).toBe(true);
      }),
    );
  });

  it('edits one thing in a step, and returns to the previous program if it reverts', async () => {
    await fc.assert(
      fc.property(fc.integer(), (seed) => {
        let previous = FIRST_PROGRAM;
        for (const { kind, attempted, program, isReverted } of first(40, seed)) {
          const before = Object.values(previous);
          const edited = Object.values(attempted).filter((value, index) => value !== before[index]);
          expect(edited).toHaveLength(editsProgram(kind) ? 1 : 0);
          expect(attempted.isGrown).toBe(kind === 'grow' || (kind !== 'shrink' && previous.isGrown));
          expect(program).toEqual(isReverted ? previous : attempted);
          previous = program;
        }
      }),
    );
  });

  it('combines each edit with each disturbance, with and without a revert', () => {
    const edits = first(1000, 1).filter(({ kind }) => editsProgram(kind));
    const combinations = edits.map(({ kind, disturbance, isReverted }) =>
      [kind, disturbance, isReverted].join(),
    );
    expect(new Set(combinations).size).toBe(5 * 3 * 2);
  });

  it('grows first if it must only shrink, and needs a kind', () => {
    expect(first(1, 1, ['shrink'])[0]?.kind).toBe('grow');
    expect(() => first(1, 1, [])).toThrow('a walk needs a kind of step');
  });
});

describe('the options of a random walk', () => {
  const part = { steps: 20, secrets: { 'inner-password': 'full stop', 'user-passwords': 'none' } } as const;

  it.each([
    [{}, { seed: 1, kinds: KINDS, steps: 20, required: KINDS, minutes: Infinity }],
    [
      { BROKERS_TEST_SEED: '-4', BROKERS_WALK_STEPS: '3', BROKERS_WALK_MINUTES: '15' },
      { seed: -4, kinds: KINDS, steps: 3, required: [], minutes: 15 },
    ],
    [
      { BROKERS_WALK_KINDS: 'tls,rotate inner-password' },
      { kinds: ['tls', 'rotate inner-password'], steps: 1, required: ['tls', 'rotate inner-password'] },
    ],
  ])('reads %j', (variables, options) => {
    expect(readOptions(part, variables)).toMatchObject(options);
  });

  it.each([
    [{ BROKERS_WALK_STEPS: '0' }, 'BROKERS_WALK_STEPS must be a positive whole number, got 0'],
    [{ BROKERS_WALK_MINUTES: 'ten' }, 'BROKERS_WALK_MINUTES must be a positive whole number, got ten'],
    [{ BROKERS_WALK_KINDS: 'tls,reboot' }, 'rotate user-passwords, got reboot'],
  ])('rejects %j', (variables, message) => {
    expect(() => readOptions(part, variables)).toThrow(message);
  });
});
