import { App, TerraformOutput, TerraformStack, Testing } from 'cdktf';
import {
  DockerPlatform,
  KafkaCluster,
  listDeclarations,
  RabbitMqCluster,
  RocketMqCluster,
  ValkeyReplication,
  ZooKeeperEnsemble,
} from '../../lib';
import { TerraformData } from '../../lib/core/terraform/blocks/terraform-data';
import { availableAfter } from '../../lib/core/terraform/expressions/client-values';
import { TerraformFolder } from './terraform/folder';

type Stack = Readonly<Record<string, Readonly<Record<string, unknown>>>>;

function onDocker(): readonly [TerraformStack, { readonly platform: DockerPlatform }] {
  const stack = new TerraformStack(new App(), 'brokers');
  return [stack, { platform: new DockerPlatform(stack, 'docker') }];
}

/** Returns the local value that `value` waits for in `stack`. */
function findAwaited(stack: TerraformStack, value: string | undefined): unknown {
  new TerraformOutput(stack, 'used', { value, sensitive: true });
  const { output, locals } = JSON.parse(Testing.synth(stack, true)) as Stack;
  return locals?.[/local\.([\w-]+before-clients\w*)/.exec(JSON.stringify(output?.['used']))?.[1] ?? ''];
}

describe('a resource that logs in as a user', () => {
  it.each<
    [string, (stack: TerraformStack, props: { readonly platform: DockerPlatform }) => string | undefined]
  >([
    [
      'RabbitMQ',
      (stack, props) => new RabbitMqCluster(stack, 'it', props).addApplication('a').user.connectionUri(),
    ],
    ['Valkey', (stack, props) => new ValkeyReplication(stack, 'it', props).addUser('a').connectionUri()],
    [
      'Kafka',
      (stack, props) =>
        new KafkaCluster(stack, 'it', props).addUser('a').clientProperties()['sasl.jaas.config'],
    ],
    [
      'RocketMQ',
      (stack, props) =>
        new RocketMqCluster(stack, 'it', props).addUser('shop').clientProperties().accessSecret,
    ],
    [
      'ZooKeeper',
      (stack, props) => new ZooKeeperEnsemble(stack, 'it', props).addUser('a').clientProperties().password,
    ],
  ])('of %s waits for the roll-out', (_, login) => {
    const [stack, props] = onDocker();
    expect(findAwaited(stack, login(stack, props))).toEqual([
      '',
      expect.stringMatching(/terraform_data.*roll-out/),
    ]);
  });

  it("of declareIn waits for its stack's declarations", () => {
    const [stack, props] = onDocker();
    const shop = new TerraformStack(App.of(stack), 'shop');
    const { user } = new RabbitMqCluster(stack, 'it', props).declareIn(shop).addApplication('a');
    expect(findAwaited(shop, user.connectionUri())).toEqual([
      '',
      expect.stringMatching(/terraform_data.*deploy/),
    ]);
  });

  it('is created after the step, and stays when the step is replaced', () => {
    const folder = new TerraformFolder();
    onTestFinished(() => {
      folder.remove();
    });
    const write = (revision: number): void => {
      const stack = new TerraformStack(new App(), 'stack');
      const step = new TerraformData(stack, 'step', { triggersReplace: revision });
      new TerraformData(stack, 'client', { triggersReplace: availableAfter(step, 'uri') });
      const { resource, locals } = JSON.parse(Testing.synth(stack, true)) as Stack;
      folder.write({ resource, locals });
    };
    write(1);
    folder.apply('-target=terraform_data.client');
    expect(folder.addresses()).toEqual(['terraform_data.client', 'terraform_data.step']);
    write(2);
    const plan = folder.printPlan();
    expect(plan).toContain('terraform_data.step must be replaced');
    expect(plan).toContain('1 to add, 0 to change, 1 to destroy');
  });
});

it('listDeclarations has the users, queues and topics of a stack', () => {
  const [stack, props] = onDocker();
  const rabbitmq = new RabbitMqCluster(stack, 'rabbitmq', props);
  rabbitmq.addApplication('shop').vhost.addQueue('events', { type: 'stream' });
  const kafka = new KafkaCluster(stack, 'kafka', props);
  kafka.addTopic('orders').grantProduce(kafka.addUser('web'));
  new RocketMqCluster(stack, 'rocketmq', props).addTopic('payments');
  const billing = new TerraformStack(App.of(stack), 'billing');
  rabbitmq.declareIn(billing).addQueue('invoices');
  expect(listDeclarations(stack)).toEqual({
    users: ['shop', 'web'],
    queues: [{ vhost: 'shop', name: 'events', type: 'stream' }],
    topics: ['orders', 'payments'],
  });
  expect(listDeclarations(billing).queues).toEqual([{ vhost: '/', name: 'invoices', type: 'quorum' }]);
});
