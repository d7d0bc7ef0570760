import { App } from 'cdktf';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseSettings } from '../../lib/environments/settings/settings';
import { ProdStack } from '../../stacks/prod';
import { REQUESTS, synthWithRequests } from '../rollout/requests';
import { NETWORK, oneCluster } from './fewest-settings';

/** Returns the text of the brokers' request. */
function prod(keys: object, top: object = {}): string {
  const settings = parseSettings('test', { ...NETWORK, ...oneCluster('rabbitmq', keys), ...top });
  const stack = new ProdStack(new App(), 'prod', settings);
  const [path = ''] = /requests\/[\w-]+\.json/.exec(synthWithRequests(stack)) ?? [];
  return readFileSync(join(REQUESTS, path), 'utf8');
}

describe('the series of RabbitMQ that an environment runs', () => {
  it('is the one that it names, with the image of that, and brokers of another become it', () => {
    const text = prod({ version: '4.0' });
    expect(text).toContain('/rabbitmq:4.0-');
    expect(text).not.toContain('versionClass');
  });

  it("has the package's own image without a registry", () => {
    expect(prod({ version: '4.0' }, { registry: undefined })).toContain('cdktf-brokers/rabbitmq:4.0-');
  });

  it('is 4.3 where it names none, and is marked as a default', () => {
    const text = prod({});
    expect(text).toContain('/rabbitmq:4.3-');
    expect(text).toContain('"versionClass": "RabbitMqVersion"');
  });

  it.each([
    [{ version: 4.3 }, {}, 'version: must be a string, got 4.3: put it in quotes'],
    [{ version: '4' }, {}, 'version: must be a series or a patch release'],
    [
      {},
      { images: { rabbitmq: 'rabbitmq:4.0.9' } },
      "version: must be that of the image, got 4.3 for rabbitmq:4.0.9: set version to '4.0'",
    ],
    [{ version: '4.3', product: 'rocketmq' }, {}, 'version must be 5.5 or later'],
  ])('is rejected as %j with %j', (keys, top, problem) => {
    expect(() => prod(keys, top)).toThrow(problem);
  });

  it.each([
    ['mq:7', { version: '4.2' }],
    ['mq/rabbitmq:1.2.3', {}],
  ])('is not read from tags of another kind: %s', (rabbitmq, keys) => {
    expect(() => prod(keys, { images: { rabbitmq } })).not.toThrow();
  });
});
