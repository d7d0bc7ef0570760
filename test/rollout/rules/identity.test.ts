import { ClusterIdentity } from '../../../lib/rollout/rules/control';
import { DataFacts, decideIdentity, IdentityContext } from '../../../lib/rollout/rules/identity';

const A: ClusterIdentity = { id: 'a', origin: 'bootstrapped', replicaSets: ['broker'] };
const B: ClusterIdentity = { ...A, id: 'b' };
const DISKS = {
  /** A host that has never run, or a machine that was replaced with its disk. */
  new: {},
  kept: { stored: A, record: A },
  /** The disk of a replaced machine, or data that a destroy has left behind. */
  moved: { stored: A },
  emptied: { record: A },
  missing: { record: A, folder: 'missing' },
  unmounted: { record: A, folder: 'unmounted' },
  /** Data from a release that had no cluster ids. */
  older: { hasOlderFiles: true },
  snapshot: { hasOlderFiles: true, record: A },
  foreign: { stored: B, record: A },
} as const satisfies Record<string, Partial<DataFacts>>;

type Disk = keyof typeof DISKS;

function factsOf(disks: readonly Disk[], replicaSet: string | undefined): readonly DataFacts[] {
  return disks.map((disk, index) => ({
    host: `mq-${index + 1}`,
    replicaSet,
    folder: 'present',
    hasOlderFiles: false,
    ...DISKS[disk],
  }));
}

const decide = (facts: readonly DataFacts[], context: Partial<IdentityContext> = {}) =>
  decideIdentity(facts, { isNewInState: false, startsEmpty: false, unreachable: [], ...context });

const KNOWN = { kind: 'known', identity: A, restarted: [] };
const LOST = { kind: 'lost', replicaSets: ['broker'], isWhole: true };
const NEW = { kind: 'unnamed', origin: 'bootstrapped' };
const UPGRADED = { kind: 'unnamed', origin: 'upgraded' };

it.each<[string, Disk[], Partial<IdentityContext>, object]>([
  ['a first deploy', ['new', 'new', 'new'], { isNewInState: true }, NEW],
  ['an upgrade', ['older', 'older', 'new'], { isNewInState: true }, UPGRADED],
  ['an upgrade that has failed before', ['older', 'older', 'older'], {}, UPGRADED],
  ['an ordinary deploy', ['kept', 'kept', 'kept'], {}, KNOWN],
  ['a new state on kept data', ['moved', 'moved', 'moved'], { isNewInState: true }, KNOWN],
  ['two lost disks', ['missing', 'new', 'kept'], {}, KNOWN],
  ['one unmounted disk', ['unmounted', 'kept', 'kept'], {}, KNOWN],
  ['snapshots from before the upgrade', ['snapshot', 'snapshot', 'snapshot'], {}, KNOWN],
  ['all hosts lost', ['new', 'new', 'new'], {}, LOST],
  ['all disks lost', ['emptied', 'missing', 'emptied'], {}, LOST],
  ['all disks and the state lost', ['emptied', 'new', 'new'], { isNewInState: true }, LOST],
  ['the disk of the only host lost', ['emptied'], {}, LOST],
  ['all disks lost, and told to start', ['emptied', 'new', 'missing'], { startsEmpty: true }, NEW],
  ['told to start empty beside data', ['emptied', 'kept', 'new'], { startsEmpty: true }, KNOWN],
  [
    'no disk mounted',
    ['unmounted', 'unmounted', 'emptied'],
    { startsEmpty: true },
    { kind: 'undecided', hosts: ['mq-1', 'mq-2'] },
  ],
  ['a host away', ['emptied', 'new'], { unreachable: ['mq-3'] }, { kind: 'undecided', hosts: ['mq-3'] }],
  ['all disks of another cluster', ['foreign', 'foreign', 'emptied'], {}, { ...KNOWN, identity: B }],
  [
    'one disk of another cluster',
    ['kept', 'foreign', 'kept'],
    { startsEmpty: true },
    { kind: 'mixed', hostsById: new Map(Object.entries({ a: ['mq-1', 'mq-3'], b: ['mq-2'] })) },
  ],
])('decides for %s', (_, disks, context, decision) => {
  expect(decide(factsOf(disks, 'broker'), context)).toEqual(decision);
});

it('counts only the services that hold messages', () => {
  const [kept, emptied] = [['kept', 'kept'] as const, ['emptied', 'emptied'] as const];
  expect(decide([...factsOf(emptied, 'broker'), ...factsOf(kept, undefined)])).toEqual(LOST);
  expect(decide([...factsOf(kept, 'broker'), ...factsOf(emptied, undefined)])).toEqual(KNOWN);
});

it('never rejects a group of controllers, which has no messages', () => {
  expect(decide(factsOf(['kept', 'kept', 'new'], undefined))).toEqual(KNOWN);
  expect(decide(factsOf(['emptied', 'emptied'], undefined))).toEqual(KNOWN);
  expect(decide(factsOf(['emptied', 'emptied'], undefined), { startsEmpty: true })).toEqual(NEW);
  expect(decide(factsOf(['new', 'new'], undefined))).toEqual(NEW);
  expect(decide(factsOf(['older', 'older'], undefined))).toEqual(UPGRADED);
});

it('distinguishes a lost replica set from a new one', () => {
  const facts = [...factsOf(['kept', 'kept'], 'other'), ...factsOf(['new', 'new'], 'broker')];
  expect(decide(facts)).toEqual({ ...LOST, isWhole: false });
  expect(decide(facts, { unreachable: ['mq-3'] })).toEqual(KNOWN);
  expect(decide(facts, { startsEmpty: true })).toEqual({ ...KNOWN, restarted: ['broker'] });
  expect(decide([...factsOf(['kept', 'kept'], 'broker'), ...factsOf(['new', 'new'], 'added')])).toEqual(
    KNOWN,
  );
});
