import { App } from 'cdktf';
import { parseSettings } from '../../../lib/environments';
import { buildSpecFor } from '../../../lib/images/recipes';
import { ProdStack } from '../../../stacks/prod';
import { NETWORK } from '../../stacks/fewest-settings';
import { Synthesised, synthesised } from '../../stacks/synthesised';

const registry = 'registry.example.com/mq';
const SERVERS = {
  machines: [11, 12, 13].map((last) => `ops@10.0.0.${last}`),
  clients: ['10.0.0.0/16'],
};

function build(settings: object): Synthesised {
  return synthesised(new ProdStack(new App(), 'prod', parseSettings('prod.yaml', settings)));
}

describe.each([
  ['on ECS', { ...NETWORK, registry: undefined }, { slot: 1 }],
  ['with machines', SERVERS, { floatingAddress: '10.0.0.100' }],
])('the images of an environment %s', (_, base, place) => {
  const expectImages = (keys: object, settings: object, ...names: readonly string[]): void => {
    const mq = { product: 'rabbitmq', frontEnd: 'haproxy-keepalived', ...place, ...keys };
    const text = JSON.stringify(build({ ...base, ...settings, clusters: { mq } }));
    expect(names.filter((name) => !text.includes(name))).toEqual([]);
  };

  it('have the hash of their recipe in a registry', () => {
    const { name } = buildSpecFor('test', { kind: 'rocketmq', version: '5.5' });
    expectImages(
      { product: 'rocketmq', version: '5.5.1' },
      { registry },
      name.replace('cdktf-brokers', registry),
    );
  });

  it('follow imageUpdates, imageSource and a patch release', () => {
    const options = { imageUpdates: '2027-01', imageSource: 'official' } as const;
    const { name } = buildSpecFor('test', { kind: 'rabbitmq', version: '4.3', release: '4.3.9' }, options);
    expectImages({ version: '4.3.9' }, options, name);
  });

  it("are the package's unless they are named, with or without a registry", () => {
    const common = { version: '4.3.9' };
    const rabbitmq = `${registry}/rabbitmq:4.3.9`;
    expectImages(common, { images: { rabbitmq } }, rabbitmq, 'cdktf-brokers/proxy:3.2-');
    expectImages(
      common,
      { registry, images: { rabbitmq: 'rabbitmq:4.3.9' } },
      rabbitmq,
      `${registry}/proxy:3.2-`,
    );
  });
});
