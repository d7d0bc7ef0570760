import { assertNoneUsable, whyMayHoldData } from '../../lib/command/discard-checks';
import { StateResource } from '../../lib/core/terraform/state-file';

function resource(type: string, value?: object): StateResource {
  return { mode: 'managed', type, name: 'x', instances: [{ attributes: { input: { value } } }] };
}

const found = (foundMachines: number): StateResource => resource('terraform_data', { foundMachines });
const SERVED = resource('terraform_data', { hasServed: true });
const DISK = resource('alicloud_ecs_disk');
const ONE = { platforms: 1, hasOtherGroups: false };

it.each<[string, readonly StateResource[], Partial<typeof ONE>, boolean]>([
  ['has only a network', [resource('alicloud_vpc')], {}, false],
  ['has bought its first disks', [found(0), DISK], {}, false],
  ['has served', [found(0), DISK, SERVED], {}, true],
  ['is of an earlier release', [DISK], {}, true],
  ['is of an earlier release, whose upgrade has failed', [found(3), DISK], {}, true],
  ['has a platform without a marker beside a new one', [found(0), DISK], { platforms: 2 }, true],
  ['has hosts on other platforms', [found(0)], { hasOtherGroups: true }, true],
])('a stack that %s', (_, resources, declared, mayHoldData) => {
  expect(whyMayHoldData(resources, { ...ONE, ...declared }) !== undefined).toBe(mayHoldData);
});

it('keeps a cluster of which a majority runs, although its first deploy has failed', () => {
  const down = { name: 'carts', state: 'out of service', hosts: [] } as const;
  expect(() => {
    assertNoneUsable({ groups: [down, { name: 'orders', state: 'degraded', hosts: [] }], failures: [] });
  }).toThrow(/can already use orders, .* add --delete-data/);
  expect(() => {
    assertNoneUsable({ groups: [down], failures: [] });
  }).not.toThrow();
});

it('keeps a stack in which a cluster cannot be checked', () => {
  expect(() => {
    assertNoneUsable({ groups: [], failures: ['orders: the request timed out'] });
  }).toThrow(/Cannot check .*\n {2}orders: the request timed out\n.* add --delete-data/);
});

it('keeps a stack whose state has a cluster that is no longer in the code', () => {
  const rollOut = { ...resource('terraform_data'), name: 'docker_cache_roll-out_0A1B2C3D' };
  expect(whyMayHoldData([found(0)], ONE, [rollOut])).toContain('no longer in the code');
  expect(whyMayHoldData([found(0)], ONE, [DISK])).toBeUndefined();
});
