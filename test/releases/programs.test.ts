import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { volumesIn } from '../docker/fixture';
import { problemsOf } from '../docs/compiler';
import { synthesise } from '../docs/program';
import { ROOT } from '../docs/repository';
import { PROGRAMS } from './programs';

/**
 * The machines, disks, networks, volumes, secrets and proxy rules that each program had at its commit, by
 * address, with the arguments whose change would replace them.
 */
const KEPT = JSON.parse(readFileSync(join(ROOT, 'test/golden/releases.json'), 'utf8')) as Readonly<
  Record<string, Readonly<Record<string, { readonly name?: string }>>>
>;

describe.each(PROGRAMS)('a program of $commits $about', ({ commits, about, text }) => {
  it('compiles', () => {
    expect(problemsOf(text)).toEqual([]);
  });

  it('keeps what it has deployed', () => {
    const { resource, moved = [], removed = [] } = synthesise(text);
    const targets = new Map(moved.map(({ from, to }) => [from, to]));
    for (const commit of commits) {
      const kept = Object.entries(KEPT[`${commit} ${about}`] ?? {});
      expect(kept.length).toBeGreaterThan(0);
      const found = kept.map(([address, { name: volume }]) => {
        // The agent has a volume that has left the state.
        if (removed.some(({ from }) => from === address))
          return [address, { name: volumesIn(resource).find((each) => each === volume) }];
        const [type = '', name = ''] = (targets.get(address) ?? address).split('.');
        return [address, resource[type]?.[name]];
      });
      expect(Object.fromEntries(found), commit).toMatchObject(Object.fromEntries(kept));
    }
  });
});
