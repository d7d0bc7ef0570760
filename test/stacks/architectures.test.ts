import { App, Testing } from 'cdktf';
import { Images } from '../../lib/core/images';
import { parseSettings } from '../../lib/environments/settings/settings';
import { checkAgainstSchema, checkValues } from '../../simulator/lib';
import { createApp } from '../../stacks/app';
import { ARCHITECTURE_NAMES, ArchitectureName, RABBITMQ_ARCHITECTURES } from '../../stacks/architectures';
import { LocalStack, LocalStackProps } from '../../stacks/local';
import { ProdStack } from '../../stacks/prod';
import { agentServices } from '../docker/agent-view';
import { Resources, volumesIn } from '../docker/fixture';
import { deliveredTexts, synthWithRequests } from '../rollout/requests';
import { NETWORK, oneCluster } from './fewest-settings';

const IMAGES = { rabbitmq: { '3.10': 'rabbitmq:3.10', '4.3': 'rabbitmq:4.3' }, proxy: 'proxy:test' };

interface Synthesised {
  readonly resource: Resources;
  readonly output: Readonly<Record<string, { readonly value: unknown }>>;
}

function local(architecture: ArchitectureName, props: Partial<LocalStackProps> = {}): Synthesised {
  const images = Images.onEngine(IMAGES);
  const stack = new LocalStack(new App(), 'stack', { images, architecture, ...props });
  return JSON.parse(synthWithRequests(stack)) as Synthesised;
}

function prod(keys: object, top: object = {}): string {
  const settings = parseSettings('test', { ...NETWORK, ...oneCluster('rabbitmq', keys), ...top });
  return Testing.synth(new ProdStack(new App(), 'prod', settings), true);
}

/** The definitions that the first broker imports. */
function definitions({ resource }: Synthesised): Record<string, readonly Record<string, unknown>[]> {
  const files = deliveredTexts(resource['terraform_data'], 'rabbitmq-1');
  return JSON.parse(files['/etc/rabbitmq/definitions.json'] as string) as never;
}

const imagesIn = ({ resource }: Synthesised): unknown[] =>
  Object.values(resource['docker_image'] ?? {}).map(({ name }) => name);

const CLASSIC = { defaultQueueType: 'classic', queues: { orders: {} } };
/** The keys of an entry of `clusters` for each architecture. ECS machines cannot share a moving store. */
const ENTRIES: Readonly<Record<Exclude<ArchitectureName, 'warren-moving-store'>, object>> = {
  mirrored: {
    ...CLASSIC,
    version: '3.10',
    policies: { mirrored: { pattern: '^orders$', definition: { 'ha-mode': 'exactly', 'ha-params': 2 } } },
  },
  ordinary: CLASSIC,
  quorum: { defaultQueueType: 'quorum' },
  'ram-nodes': { ...CLASSIC, version: '3.10', ramNodes: [2] },
  single: { hosts: 1 },
  warren: { warren: true, frontEnd: 'haproxy-keepalived' },
};

describe.each(ARCHITECTURE_NAMES)('the architecture %s', (architecture) => {
  const { version } = RABBITMQ_ARCHITECTURES[architecture];

  it('runs on the engine, on the image of its own series', () => {
    expect(imagesIn(local(architecture))).toContain(`rabbitmq:${version.line}`);
  });

  it('has the queues that were asked for', () => {
    const names = definitions(local(architecture, { queues: ['a', 'b'] }))['queues']?.map(({ name }) => name);
    expect(names).toEqual(['a', 'b']);
  });
});

it.each([
  ['mirrored', '3.10', 3, /ha-params 2/],
  ['ordinary', '4.3', 3, /x-queue-type classic/],
  ['quorum', '4.3', 3, /default_queue_type quorum/],
  ['ram-nodes', '3.10', 3, /node_type\W+ram/],
  ['single', '4.3', 1, /1 host, RabbitMQ/],
  ['warren', '4.3', 2, /server prod-rabbitmq-2 [^"]*? backup"/],
] as const)('the architecture %s runs on Alibaba Cloud, on %s', (architecture, series, hosts, setting) => {
  const text = prod(ENTRIES[architecture]);
  expect(text).toContain(`registry.example.com/brokers/rabbitmq:${series}-`);
  expect(text.match(/"host_name": "prod-rabbitmq-\d"/g)).toHaveLength(hosts);
  expect(text).toMatch(setting);
  const stack = JSON.parse(text) as Synthesised;
  expect([...checkAgainstSchema(stack), ...checkValues(stack)]).toEqual([]);
});

describe('architectures', () => {
  it('have queues of their own type', () => {
    const type = (architecture: ArchitectureName): unknown =>
      (definitions(local(architecture))['queues']?.[0]?.['arguments'] as Record<string, unknown>)[
        'x-queue-type'
      ];
    expect(ARCHITECTURE_NAMES.map((name) => [name, type(name)])).toEqual([
      ['mirrored', 'classic'],
      ['ordinary', 'classic'],
      ['quorum', 'quorum'],
      ['ram-nodes', 'classic'],
      ['single', 'quorum'],
      ['warren', 'quorum'],
      ['warren-moving-store', 'quorum'],
    ]);
  });

  it('take the image that an environment names', () => {
    expect(prod(ENTRIES.mirrored, { images: { rabbitmq: 'mq:3' } })).toContain('/brokers/mq:3');
  });

  it('mirror to a majority of the nodes', () => {
    const copies = (nodes: number): unknown => {
      const [policy] = definitions(local('mirrored', { hosts: nodes }))['policies'] ?? [];
      return (policy?.['definition'] as Record<string, unknown>)['ha-params'];
    };
    expect([3, 5, 7].map(copies)).toEqual([2, 3, 4]);
  });

  it('mirror no quorum queue', () => {
    const { policies, queues } = definitions(local('mirrored', { quorumQueues: ['orders.2', 'a+b'] }));
    expect(
      queues?.map(({ name, arguments: values }) => [name, (values as object as never)['x-queue-type']]),
    ).toEqual([
      ['orders', 'classic'],
      ['orders.2', 'quorum'],
      ['a+b', 'quorum'],
    ]);
    const pattern = new RegExp(String(policies?.[0]?.['pattern']));
    const names = ['orders', 'orders.2', 'orders.22', 'ordersx2', 'a+b', 'aab', 'amq.gen-1', 'amqp'];
    expect(names.filter((name) => pattern.test(name))).toEqual([
      'orders',
      'orders.22',
      'ordersx2',
      'aab',
      'amqp',
    ]);
  });

  it('keep metadata on the disks of a majority, and leave every node its type when they grow', () => {
    const ram = (nodes: number): unknown => {
      const { resource } = local('ram-nodes', { hosts: nodes });
      return Array.from({ length: nodes }, (_, index) => String(index + 1)).filter((number) => {
        const files = deliveredTexts(resource['terraform_data'], `rabbitmq-${number}`);
        return String(files['/etc/rabbitmq/conf.d/zz-20-cluster.conf']).includes('node_type = ram');
      });
    };
    expect([3, 5, 7].map(ram)).toEqual([['2'], ['2', '4'], ['2', '4', '6']]);
  });

  it('that are deprecated have stacks only on request', () => {
    const names = (variables: NodeJS.ProcessEnv): string[] =>
      createApp(variables).node.children.map(({ node }) => node.id);
    expect(names({})).toEqual(expect.arrayContaining(['local', 'mirrored', 'ordinary', 'single']));
    expect(names({})).not.toContain('ram-nodes');
    expect(names({ BROKERS_DEPRECATED: '1' })).toContain('ram-nodes');
  });

  it('have one broker and no proxies when they are single', () => {
    const { resource, output } = local('single');
    expect(agentServices(resource).map(({ host }) => host.name)).toEqual(['rabbitmq-1']);
    expect(output['amqp_endpoint']?.value).toBe('172.29.0.11:5672');
  });

  it('send clients to one of two brokers in a warren, which a load balancer cannot', () => {
    expect(JSON.stringify(local('warren'))).toMatch(/server rabbitmq-2 [^"]*? backup"/);
    expect(() => local('warren', { hosts: 3 })).toThrow('got 3: use RabbitMqCluster with hosts 3');
    expect(() => prod({ warren: true })).toThrow(
      'frontEnd: must be haproxy-keepalived for a warren, got nlb',
    );
  });

  it('move a store only where both hosts can have it', () => {
    expect(volumesIn(local('warren-moving-store').resource)).toContain('rabbitmq-store');
    expect(() => prod({ ...ENTRIES.warren, store: 'moving' })).toThrow('store: is not a known setting');
  });

  it('name every broker where there are no proxies', () => {
    expect(local('quorum', { frontEnd: 'none' }).output['amqp_endpoint']?.value).toBe(
      '172.29.0.11:5672,172.29.0.12:5672,172.29.0.13:5672',
    );
  });

  it('need an image of their series', () => {
    const images = Images.onEngine({ ...IMAGES, rabbitmq: { '4.3': 'rabbitmq:4.3' } });
    expect(() => local('mirrored', { images })).toThrow(
      "no image for rabbitmq 3.10: add it to images, e.g. { rabbitmq: { '3.10': 'name:tag' } }",
    );
  });
});

it('hands the metadata store of a local stack to its brokers', () => {
  expect(local('quorum', { metadataStore: 'khepri' }).resource).toEqual(local('quorum').resource);
  expect(() => local('quorum', { metadataStore: 'mnesia' })).toThrow('must be khepri, got mnesia');
});
