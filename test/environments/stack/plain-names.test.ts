import { parseSettings } from '../../../lib/environments';
import { NETWORK } from '../../stacks/fewest-settings';
import { all, identitiesOf, Synthesised, synthesised } from '../../stacks/synthesised';
import { stackOf } from './built-environment';

const PLAIN = { product: 'rabbitmq', slot: 2, hosts: 1, frontEnd: 'slb', plainNames: true };
const OTHER = { product: 'valkey', slot: 1, frontEnd: 'haproxy-keepalived' };
const build = (clusters: object, shared: object = {}) =>
  synthesised(stackOf({ ...NETWORK, ...shared, clusters }));
const listArguments = (json: Synthesised, type: string) =>
  all(json, type).map(({ depends_on: _, ...others }) => others);

it.each([
  [true, '', 'prod'],
  [false, 'rabbitmq_', 'prod-rabbitmq'],
])(
  'plainNames: %s gives outputs the prefix "%s", and secrets and the front end the name %s',
  (plainNames, prefix, name) => {
    const json = build({ rabbitmq: { ...PLAIN, plainNames } }, { secrets: 'kms', ramRole: 'mq' });
    expect(json.output[`${prefix}administrator_password_is_in`]?.value).toContain(
      `${name}-administrator-password`,
    );
    expect(all(json, 'alicloud_slb_load_balancer')).toMatchObject([{ load_balancer_name: name }]);
    expect(all(json, 'alicloud_instance')).toMatchObject([{ instance_name: 'prod-rabbitmq-1' }]);
  },
);

it.each(['slb', 'nlb', 'haproxy-keepalived'])(
  'a cluster with plainNames and %s keeps its resources, addresses and outputs when others are added',
  (frontEnd) => {
    const rabbitmq = { ...PLAIN, frontEnd };
    const alone = build({ rabbitmq });
    const beside = build({ carts: OTHER, rabbitmq, orders: { ...rabbitmq, slot: 3, plainNames: false } });
    expect(identitiesOf(beside)).toEqual(expect.arrayContaining(identitiesOf(alone)));
    expect(beside.output).toMatchObject(alone.output);
    for (const type of ['alicloud_slb_load_balancer', 'alicloud_nlb_load_balancer', 'alicloud_vpc_ha_vip'])
      expect(listArguments(beside, type)).toEqual(expect.arrayContaining(listArguments(alone, type)));
  },
);

it.each([
  [
    { orders: PLAIN },
    'orders.plainNames: needs a cluster that is named after its product, got orders: name it rabbitmq',
  ],
  [
    { rabbitmq: PLAIN, valkey: { ...OTHER, plainNames: true } },
    'valkey.plainNames: is for one cluster, and rabbitmq has it already',
  ],
  [{ rabbitmq: PLAIN, proxy: OTHER }, 'rabbitmq.plainNames: reserves the name proxy'],
  [{ rabbitmq: PLAIN, 'load-balancer': OTHER }, 'rabbitmq.plainNames: reserves the name load-balancer'],
])('the clusters %j are rejected', (clusters, problem) => {
  expect(() => parseSettings('prod.yaml', { ...NETWORK, clusters })).toThrow(`clusters.${problem}`);
});
