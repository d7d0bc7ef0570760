import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { rowsOf } from '../../bench/figures-page';
import { ROOT } from '../docs/repository';
import { CUT_SECONDS } from '../e2e/checker/network-cut';
import { boundedWaits, boundOf, ELECTION_BOUND, WAIT_BOUNDS } from '../e2e/checker/wait-bounds';

const read = (page: string): string => readFileSync(join(ROOT, page), 'utf8');
const FIGURES = read('docs/figures.md');
/** Waits of publishers by architecture, each like `1.2 s kill leader`. */
const MEASURED = new Map(
  rowsOf(read('docs/contributing/measurements.md'), 'architecture').map((row) => [
    row['architecture'] ?? '',
    (row['publishers waited at most'] ?? '').split(', '),
  ]),
);

/** Returns whether the limit for a wait such as `1.2 s kill leader` allows that wait, but not much more. */
function isHeld(architecture: string, wait: string): boolean {
  const seconds = Number.parseFloat(wait);
  const fault = wait.replace(/^\S+ s /, '');
  // Older figures are from shorter partitions.
  const isStopped = WAIT_BOUNDS[architecture]?.stoppedBy === fault && seconds > CUT_SECONDS;
  const bound = boundOf(architecture, fault) + (isStopped ? CUT_SECONDS : 0);
  return seconds <= bound && bound <= Math.max(3 * seconds, seconds + 6);
}

describe('the bounds of waits', () => {
  it('hold the longest wait of each architecture in the figures', () => {
    // The longest wait comes first.
    const loose = [...MEASURED].filter(([architecture, [longest = '']]) => !isHeld(architecture, longest));
    expect(loose).toEqual([]);
    expect(rowsOf(FIGURES, 'Architecture').map((row) => row['Architecture'])).toEqual(
      Object.keys(WAIT_BOUNDS),
    );
  });

  it('hold each wait in the tables of Kafka, ZooKeeper and Valkey', () => {
    const cells = rowsOf(FIGURES.slice(FIGURES.indexOf('\n### Kafka\n')), 'Fault').flatMap((row) =>
      [...MEASURED].flatMap(([architecture, waits]) => {
        const stated = row[`\`${architecture}\``];
        if (stated === undefined || stated === '') return [];
        const held = waits.some((wait) => wait.startsWith(`${stated} s `) && isHeld(architecture, wait));
        return [{ architecture, fault: row['Fault'], held }];
      }),
    );
    expect(cells.length).toBeGreaterThan(20);
    expect(cells.filter(({ held }) => !held)).toEqual([]);
  });

  it("hold the manual's waits for a killed leader", () => {
    expect(read('docs/rabbitmq.md').replace(/\s+/g, ' ')).toContain(
      'leader is killed, clients on other nodes continue within about a second. A channel that first uses the queue during the election waits 7 s',
    );
    expect(ELECTION_BOUND).toBeLessThanOrEqual(2);
    expect(boundOf('quorum', 'kill leader')).toBeLessThanOrEqual(9);
  });

  it('name only faults that were measured', () => {
    const unknown = Object.entries(WAIT_BOUNDS).flatMap(([architecture, { faults = {} }]) =>
      Object.keys(faults).filter(
        (fault) => !MEASURED.get(architecture)?.some((wait) => wait.endsWith(` s ${fault}`)),
      ),
    );
    expect(unknown).toEqual([]);
  });

  it('become promises to the publishers that waited', () => {
    const waits = new Map(Object.entries({ publishers: 1, consumers: 1 }));
    const faults = ['kill leader', 'kill all'].map((fault) => ({
      fault,
      target: '',
      isolated: [],
      beganAt: 0,
      waits,
    }));
    expect(boundedWaits('quorum', ['publishers', 'idle'], { faults }).waits).toEqual({
      'kill leader': { publishers: { atMost: 9 } },
      'kill all': { publishers: { atMost: 30 } },
    });
    expect(() => boundedWaits('new', [], { faults })).toThrow('new has no row in WAIT_BOUNDS');
  });
});
