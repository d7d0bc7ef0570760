// A failure prints the seed and the shortest sequence of steps that reproduces it. Set BROKERS_TEST_SEED to
// get other sequences.
import * as fc from 'fast-check';
import { Command } from './commands';
import { Fault, History, Step } from './history';
import { Shape, SHAPES } from './model';

const RUNS = 100;
const MOST_FAULTS = 3;

/** Generates up to three faults, each followed by up to two commands or changes of the code. */
function historiesOf({ hosts, services, hasData }: Shape): fc.Arbitrary<readonly Step[]> {
  const host = fc.constantFrom(...hosts);
  const ofDisks: readonly Fault['fault'][] = hasData ? ['emptied disk', 'new disk', 'unmounted disk'] : [];
  const fault = fc.record({
    fault: fc.constantFrom<Fault['fault']>(
      'killed service',
      'killed service',
      'hanging service',
      'host down',
      ...ofDisks,
    ),
    host,
    service: fc.oneof(fc.constant('server'), fc.constantFrom(...services)),
  });
  const command = fc.oneof(
    fc.constantFrom<Command>(
      { run: 'deploy' },
      { run: 'restart' },
      { run: 'repair' },
      { run: hasData ? 'restore' : 'deploy' },
    ),
    host.map((name): Command => ({ run: 'restart', host: name })),
  );
  const edit = fc.constantFrom('image', ...services).map((name): Step => ({ edit: name }));
  const killed = fc
    .tuple(edit, command, fc.integer({ min: 1, max: 25 }))
    .map(([change, each, killAt]) => [...(each.run === 'deploy' ? [change] : []), { ...each, killAt }]);
  const work = fc.oneof(
    command.map((each) => [each]),
    edit.map((each) => [each, { run: 'deploy' } as const]),
  );
  const round = fc.tuple(
    fc.oneof({ arbitrary: fault.map((each) => [each]), weight: 4 }, { arbitrary: killed, weight: 1 }),
    fc.option(work, { freq: 2, nil: [] }),
  );
  return fc
    .array(round, { minLength: 2, maxLength: MOST_FAULTS, size: 'max' })
    .map((rounds) => rounds.flat(2));
}

const onServers = (fault: Fault['fault'], ...hosts: readonly string[]): readonly Step[] =>
  hosts.map((host) => ({ fault, host, service: 'server' }));

/** Sequences that have failed in the past. They run with every seed. */
const examples: [readonly Step[]][] = [
  [[...onServers('killed service', 'a', 'b'), { run: 'restart', host: 'b' }]],
  [onServers('hanging service', 'b', 'c')],
];

describe.each(Object.entries(SHAPES))('a group like %s', (_, shape) => {
  it('keeps its only replica, exits 0 only when healthy, and recovers from any three faults', async () => {
    const holds = (steps: readonly Step[]): Promise<void> => new History(shape).play(steps);
    await expect(
      fc.assert(fc.property(historiesOf(shape), holds), {
        numRuns: RUNS,
        examples,
      }),
    ).resolves.toBeUndefined();
  });
});
