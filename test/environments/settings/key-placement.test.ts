import { parse } from 'yaml';
import { SINGLE_CLUSTER_SETTINGS, parseSettings } from '../../../lib/environments/settings/settings';
import { mergeIntoStarter, mergeSettings, renderStarter } from '../../docs/starter-file';
import { errorOf } from '../../error-of';
import { build } from '../stack/built-environment';

const reject = (block: string): string => errorOf(() => parseSettings('prod.yaml', mergeIntoStarter(block)));

it.each([
  ['hosts: 5', 'hosts: has no effect together with clusters: move it under clusters.rabbitmq'],
  ['queues: { orders: {} }', 'queues: has no effect together with clusters: move it under clusters.rabbitmq'],
  [
    'nodes: 7',
    'nodes: has no effect together with clusters: remove it, and use hosts under clusters.rabbitmq',
  ],
  ['{ machines: [a, b, c], floatingAddress: 10.0.0.100 }', 'move it under clusters.rabbitmq'],
  ['architecture: kafka', 'remove it, and use product under clusters.rabbitmq'],
  ['topics: [audit]', 'move it under a cluster of rocketmq or kafka'],
  ['{ clusters: { valkey: {} }, appPermissions: {} }', 'remove it, and use users under clusters.valkey'],
  [
    'clusters: { rabbitmq: { deleteDisks: [prod-rabbitmq-4] } }',
    'clusters.rabbitmq.deleteDisks: applies to the whole environment: move it to the top level',
  ],
])('%s in the file of init is rejected with its right place', (block, advice) => {
  const [, ...problems] = reject(block).split('\n');
  expect(problems).toEqual([expect.stringContaining(advice)]);
});

it("every setting of a single cluster has a place in some product's entry", () => {
  const placeless = SINGLE_CLUSTER_SETTINGS.filter((name) => name !== 'floatingAddress').filter(
    (name) => !/under (?:clusters\.|a cluster of )[a-z]/.test(reject(`${name}: 1`)),
  );
  expect(placeless).toEqual([]);
});

it('a cluster without a version is told where to add one', () => {
  const file = mergeSettings(parse(renderStarter()) as object, {
    clusters: { rabbitmq: { version: undefined } },
  });
  expect(build(file).text).toContain("addthelineversion:'4.2'underclusters.rabbitmqtokeep");
});
