import { App } from 'cdktf';
import { Definitions, Images } from 'cdktf-brokers';
import { OrderServiceStack } from '../../../examples/order-service/stack';
import { frugalImages } from '../support/test-images';
import { addOutputs, Place } from './stack';

export function declare(app: App, { prefix, subnet }: Place): void {
  const { rabbitmq, proxy } = frugalImages();
  const stack = new OrderServiceStack(app, 'local', {
    images: Images.onEngine({ rabbitmq, proxy }),
    subnet,
    name: prefix,
    // The first node boots before its queues exist, but already has the shovel that would declare them.
    hosts: 3,
  });
  const { cluster } = stack;
  const taken = cluster.addDefinitions(Definitions.fromFile('old.json'), {
    without: { users: ['guest'] },
    classicToQuorum: false,
  });
  const plain = taken.user('plain');
  taken.queue('invoices.dead', 'billing').grantConsume(plain);
  addOutputs(stack, {
    plain_uri: plain.connectionUri(),
    management_urls: cluster.managementUrls,
    administrator_name: cluster.administratorName,
    administrator_password: cluster.administratorPassword.value,
  });
}
