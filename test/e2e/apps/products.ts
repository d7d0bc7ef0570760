import { App, Fn } from 'cdktf';
import { readFileSync } from 'node:fs';
import { ImageNames, Images, RocketMqTopicType, Secret } from '../../../lib';
import { omitUndefined } from '../../../lib/core/model/options/options';
import { localImages } from '../../../stacks/images';
import { KafkaStack, KafkaStackProps } from '../../../stacks/kafka';
import { ProductStackProps } from '../../../stacks/product-stack';
import { RocketMqStack, RocketMqStackProps } from '../../../stacks/rocketmq';
import { ValkeyStack, ValkeyStackProps } from '../../../stacks/valkey';
import { ZooKeeperStack, ZooKeeperStackProps } from '../../../stacks/zookeeper';
import { declareWaiting } from './rocketmq-waiting';
import { addOutputs, Place } from './stack';

interface Common extends Place {
  /** Names of images on the local Docker engine. @default the images that the setup has built */
  readonly images?: ImageNames;
}

/** The props of a bundled stack that can be written as JSON. */
type SettingsOf<Props> = Omit<Props, 'images' | 'tls' | 'version'> & Common;

export type ValkeySettings = SettingsOf<ValkeyStackProps>;

export type KafkaSettings = SettingsOf<KafkaStackProps> & {
  /** Additional users, with the topics that each may produce to and consume from. @default none */
  readonly users?: Readonly<Record<string, readonly string[]>>;
};

export type RocketMqSettings = SettingsOf<RocketMqStackProps> & {
  /**
   * Types of additional topics. Each topic is named after its type and has a consumer group of the same name.
   * @default none
   */
  readonly types?: readonly RocketMqTopicType[];
  /** Names of additional consumer groups. @default none */
  readonly readers?: readonly string[];
  /** Whether to declare the topic and the consumer groups that `waitingClient` uses. @default false */
  readonly waiting?: boolean;
  /** Folder with `tls.crt` and `tls.key` for the proxies. @default none */
  readonly certificate?: string;
};

/** Declares the bundled stack of each product except RabbitMQ, whose stack is `local`. */
export const PRODUCT_STACKS = {
  kafka,
  rocketmq,
  valkey: (app: App, settings: ValkeySettings): void => {
    new ValkeyStack(app, 'local', propsOf(settings));
  },
  zookeeper: (app: App, settings: SettingsOf<ZooKeeperStackProps>): void => {
    new ZooKeeperStack(app, 'local', propsOf(settings));
  },
};

function propsOf<Settings extends Common>(settings: Settings): Omit<Settings, 'images'> & ProductStackProps {
  const { prefix, images } = settings;
  return {
    ...settings,
    prefix: `${prefix}-`,
    images: images === undefined ? localImages() : Images.onEngine(images),
  };
}

function kafka(app: App, { users = {}, ...settings }: KafkaSettings): void {
  const stack = new KafkaStack(app, 'local', propsOf(settings));
  for (const [name, topics] of Object.entries(users)) {
    const user = stack.cluster.addUser(name);
    for (const topic of topics.map((each) => stack.cluster.addTopic(each))) {
      topic.grantProduce(user);
      topic.grantConsume(user, { groups: [name] });
    }
    addOutputs(stack, { [`${name}_password`]: user.password.value });
  }
}

function rocketmq(
  app: App,
  { types = [], readers = [], waiting = false, certificate: folder, ...settings }: RocketMqSettings,
): void {
  const tls =
    folder === undefined
      ? undefined
      : {
          certificate: readFileSync(`${folder}/tls.crt`, 'utf8'),
          key: Secret.of(Fn.file(`${folder}/tls.key`)),
        };
  const stack = new RocketMqStack(app, 'local', { ...propsOf(settings), ...omitUndefined({ tls }) });
  for (const type of types) {
    stack.cluster.addTopic(type, { type });
    stack.cluster.addConsumerGroup(type, { ordered: type === 'FIFO' });
  }
  for (const name of readers) stack.cluster.addConsumerGroup(name);
  if (waiting) declareWaiting(stack.cluster);
  // This user may consume, but not produce.
  const password = Secret.generate(stack, 'reader-password');
  stack.cluster.addUser('reader', { password });
  stack.cluster.addAcl('reader', { topics: ['*'], consumerGroups: ['*'], actions: ['Sub', 'Get'] });
  addOutputs(stack, { reader_password: password.value });
}
