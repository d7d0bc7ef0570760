import { parseSettings } from '../../../lib/environments';
import { overridesOf } from '../../../lib/environments/settings/environment-variables';
import { mergeIntoStarter } from '../../docs/starter-file';
import { errorOf } from '../../error-of';

const OF_CLUSTER = 'is a setting of one cluster: write it in an entry of clusters';

it.each([
  ['hosts: 5', `hosts: ${OF_CLUSTER}`],
  ['queues: [orders]', `queues: ${OF_CLUSTER}`],
  ['topics: [audit]', `topics: ${OF_CLUSTER}`],
  ['copies: 3', `copies: ${OF_CLUSTER}`],
  ['{ machines: [a, b, c], floatingAddress: 10.0.0.100 }', `floatingAddress: ${OF_CLUSTER}`],
  ['architecture: kafka', 'architecture: is not a known setting'],
  ['nodes: 7', 'nodes: is not a known setting'],
  ['quorumQueues: [orders]', 'quorumQueues: is not a known setting'],
  [
    'clusters: { rabbitmq: { deleteDisks: [prod-rabbitmq-4] } }',
    'clusters.rabbitmq.deleteDisks: applies to the whole environment: move it to the top level',
  ],
])('%s in the file of init is rejected', (block, advice) => {
  const [, ...problems] = errorOf(() => parseSettings('prod.yaml', mergeIntoStarter(block))).split('\n');
  expect(problems).toEqual([expect.stringContaining(advice)]);
});

it.each([
  ['BROKERS_PROD_HOSTS', 'hosts'],
  ['BROKERS_PROD_FRONT_END', 'frontEnd'],
  ['BROKERS_PROD_MEMORY_MIB', 'memoryMiB'],
])('%s is rejected with the place of %s', (variable, key) => {
  expect(() => overridesOf('prod', ['prod'], { [variable]: '5' })).toThrow(
    `${variable}: is not a top-level setting of prod: write ${key} in an entry of clusters, in the file or in BROKERS_PROD_CLUSTERS`,
  );
});
