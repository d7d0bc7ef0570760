import * as fc from 'fast-check';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';

interface Case {
  /** Replicas of the partitions of each topic. */
  readonly current: readonly (readonly number[])[];
  readonly racks: Readonly<Record<number, string>>;
  /** One letter for each topic. @default 't' */
  readonly topics?: string;
  readonly factor?: number;
  readonly rebalance: boolean;
}

const PROGRAM = `
import json, sys
from kafka_placement import planned
def after(case):
    current = {(topic, number): replicas for topic in case.get("topics", "t") for number, replicas in enumerate(case["current"])}
    racks = {int(broker): rack for broker, rack in case["racks"].items()}
    factors = {"t": case["factor"]} if "factor" in case else {}
    return list((current | planned(current, racks, factors, case["rebalance"])).values())
print(json.dumps([after(case) for case in json.load(sys.stdin)]))`;

/** Returns the replicas of all partitions after the plan of each case. */
function placed(cases: readonly Case[]): number[][][] {
  const options = {
    cwd: join(__dirname, '../../lib/kafka/node'),
    input: JSON.stringify(cases),
    stdio: 'pipe' as const,
  };
  return JSON.parse(execFileSync('python3', ['-B', '-c', PROGRAM], options).toString()) as number[][][];
}

const loadsOf = (partitions: number[][], brokers: number[]) =>
  brokers.map((broker) => partitions.filter((replicas) => replicas.includes(broker)).length);
const ROUND = Array.from({ length: 12 }, (_, first) => [0, 1, 2].map((step) => ((first + step) % 3) + 1));

describe('the placement of replicas', () => {
  it('gives a new broker an even share, and some leaders, only when asked to', () => {
    const racks = { 1: '', 2: '', 3: '', 4: '' };
    const [kept, even = []] = placed(
      [false, true].map((rebalance) => ({ current: ROUND, racks, rebalance })),
    );
    expect(kept).toEqual(ROUND);
    expect(loadsOf(even, [1, 2, 3, 4])).toEqual([9, 9, 9, 9]);
    expect(even.filter(([leader]) => leader === 4).length).toBeGreaterThan(1);
  });

  it('gives a new broker the same share of each topic', () => {
    const racks = { 1: '', 2: '', 3: '', 4: '' };
    const [even = []] = placed([{ current: ROUND, topics: 'abcd', racks, rebalance: true }]);
    expect([0, 12, 24, 36].flatMap((first) => loadsOf(even.slice(first, first + 12), [4]))).toEqual([
      9, 9, 9, 9,
    ]);
  });

  it('keeps a replica in each zone, so that a new broker shares only with that of its zone', () => {
    const [even = []] = placed([
      { current: ROUND, racks: { 1: 'a', 2: 'b', 3: 'c', 4: 'a' }, rebalance: true },
    ]);
    expect(loadsOf(even, [1, 2, 3, 4])).toEqual([6, 12, 12, 6]);
  });

  it('fails if a topic would be left with fewer replicas', () => {
    expect(() => placed([{ current: ROUND, racks: { 1: '' }, rebalance: false }])).toThrow(
      'topic t has 3 replicas, and only 1 brokers would be left',
    );
  });

  it('uses only the remaining brokers, has the replication factor, and changes nothing the second time', async () => {
    const cases = await fc.sample(
      fc.record(
        {
          current: fc.array(fc.shuffledSubarray([1, 2, 3, 4, 5, 6], { minLength: 3, maxLength: 3 }), {
            maxLength: 20,
          }),
          racks: fc
            .array(fc.constantFrom('a', 'b', 'c'), { minLength: 3, maxLength: 7 })
            .map((racks) => Object.fromEntries(racks.map((rack, index) => [index + 1, rack]))),
          factor: fc.integer({ min: 1, max: 3 }),
          rebalance: fc.boolean(),
        },
        { requiredKeys: ['current', 'racks', 'rebalance'] },
      ),
      { numRuns: 300 },
    );
    const results = placed(cases);
    for (const [index, { racks, factor = 3, current, rebalance }] of cases.entries()) {
      for (const [number, replicas] of (results[index] ?? []).entries()) {
        expect(new Set(replicas.filter((broker) => broker in racks)).size).toBe(factor);
        expect(replicas).toHaveLength(factor);
        const staying = current[number]?.filter((broker) => broker in racks) ?? [];
        if (!rebalance) expect(replicas).toEqual(expect.arrayContaining(staying.slice(0, factor)));
      }
    }
    expect(placed(cases.map((each, index) => ({ ...each, current: results[index] ?? [] })))).toEqual(results);
  });
});
