import { App } from 'cdktf';
import { EnvironmentStack, parseSettings } from '../../../lib/environments';
import { FEWEST, NETWORK } from '../../stacks/fewest-settings';
import { all, Synthesised, synthesised } from '../../stacks/synthesised';

function built(values: object): Synthesised {
  return synthesised(new EnvironmentStack(new App(), 'prod', parseSettings('prod.yaml', values)));
}

it('diskCategory is the category of the system disks and the data disks', () => {
  const json = built({ ...FEWEST, diskCategory: 'cloud_auto' });
  const categories = [
    ...all(json, 'alicloud_instance').map((each) => each['system_disk_category']),
    ...all(json, 'alicloud_ecs_disk').map((each) => each['category']),
  ];
  expect(categories).toEqual(Array(6).fill('cloud_auto'));
});

it("a cluster's ramRole replaces that of the environment", () => {
  const clusters = {
    carts: { product: 'valkey', slot: 1, ramRole: 'carts' },
    locks: { product: 'zookeeper', slot: 2 },
  };
  const json = built({ ...NETWORK, ramRole: 'brokers', clusters });
  const roles = all(json, 'alicloud_ecs_ram_role_attachment').map((each) => each['ram_role_name']);
  expect(roles.sort()).toEqual(['brokers', 'brokers', 'brokers', 'carts', 'carts', 'carts']);
});
