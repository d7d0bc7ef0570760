import { App, Testing } from 'cdktf';
import { KafkaCluster, LinkEndpoint, RabbitMqCluster } from '../../../lib';
import {
  addEnvironment,
  Environment,
  EnvironmentStack,
  parseSettings,
  parseSitesSettings,
} from '../../../lib/environments';
import { NETWORK, oneCluster } from '../../stacks/fewest-settings';
import { synthesised } from '../../stacks/synthesised';
import { readMachines } from './built-environment';

const rabbitMq = { product: 'rabbitmq', frontEnd: 'nlb', queues: { jobs: null } };
const CLUSTERS = {
  orders: { ...rabbitMq, slot: 1 },
  archive: { ...rabbitMq, slot: 2, users: { link: { produce: ['amq.default'], consume: ['jobs'] } } },
  events: { product: 'kafka', slot: 3 },
};
const PROD = { name: 'prod', source: 'prod.yaml' };
const describeProd = (values: object): Environment => ({
  ...PROD,
  settings: parseSettings('prod.yaml', values),
});
const SEVERAL = describeProd({ ...NETWORK, clusters: CLUSTERS });

it('lets a program add links to the clusters of an environment', () => {
  const prod = addEnvironment(new App(), SEVERAL);
  const endpoint = LinkEndpoint.cluster(prod.findCluster('archive', RabbitMqCluster), { user: 'link' });
  prod
    .findCluster('orders', RabbitMqCluster)
    .addShovel('jobs', { source: { queue: 'jobs' }, destination: { endpoint, queue: 'jobs' } });
  prod
    .findCluster('events', KafkaCluster)
    .addMirror('old', { from: { servers: ['10.7.0.1:9092'] }, topics: ['a'] });
  expect(Testing.synth(prod, true)).toContain('amqp://link');
  expect(Object.keys(readMachines(synthesised(prod), 'private_ip')).join()).toContain('old');
});

it.each(['order', 'events', 'network'])(
  'rejects %s as a RabbitMQ cluster, and lists the clusters',
  (name) => {
    expect(() => addEnvironment(new App(), SEVERAL).findCluster(name, RabbitMqCluster)).toThrow(
      `prod.yaml: has no RabbitMqCluster named ${name}: use orders (RabbitMqCluster), archive (RabbitMqCluster) or events (KafkaCluster)`,
    );
  },
);

it('finds a cluster with plainNames by its key, and that of a site by the name of the site', () => {
  const sites = { near: { cidr: '10.1.0.0/16' }, far: {} };
  const linked = parseSitesSettings('prod.yaml', {
    ...NETWORK,
    ...oneCluster('rabbitmq', { siteLinks: { type: 'shovel', queues: ['a'] } }),
    sites,
  });
  const plain = describeProd({ ...NETWORK, ...oneCluster('rabbitmq', { plainNames: true }) });
  expect([
    addEnvironment(new App(), plain).findCluster('rabbitmq', RabbitMqCluster).clusterName,
    addEnvironment(new App(), { ...PROD, sites: linked }).findCluster('far', RabbitMqCluster).clusterName,
  ]).toEqual(['prod-rabbitmq', 'prod-far-rabbitmq']);
});

it("returns an instance of the user's own class", () => {
  class OwnStack extends EnvironmentStack {}
  const stack = addEnvironment(new App(), SEVERAL, OwnStack);
  expect(stack).toBeInstanceOf(OwnStack);
  expect(stack.findCluster('events', KafkaCluster).nodes).toHaveLength(3);
});
