import { App, TerraformOutput } from 'cdktf';
import { readFileSync } from 'node:fs';
import { Volume } from '@cdktf/provider-docker/lib/volume';
import { ImageNames, Images } from '../../lib/core/images';
import { localImages } from '../../stacks/images';
import { KafkaStack, KafkaStackProps } from '../../stacks/kafka';

/** Settings of the stack that a test varies. */
export type KafkaSettings = Omit<KafkaStackProps, 'images' | 'tls'> & {
  readonly prefix: string;
  /** On this engine. @default those that set-up has made */
  readonly images?: ImageNames;
  /** More users, with the topics that each may produce to and consume from. @default none */
  readonly users?: Readonly<Record<string, readonly string[]>>;
  /** A volume that is a small file system in memory, so that a test can fill it. @default none */
  readonly smallVolume?: string;
};

const {
  prefix,
  images,
  users = {},
  smallVolume,
  ...settings
} = JSON.parse(readFileSync('settings.json', 'utf8')) as KafkaSettings;
const app = new App();
const stack = new KafkaStack(app, 'local', {
  ...settings,
  prefix: `${prefix}-`,
  images: images === undefined ? localImages() : Images.onEngine(images),
});
for (const [name, topics] of Object.entries(users)) {
  const user = stack.cluster.addUser(name);
  for (const topic of topics.map((each) => stack.cluster.addTopic(each))) {
    topic.grantProduce(user);
    topic.grantConsume(user, { groups: [name] });
  }
  new TerraformOutput(stack, `${name}_password`, {
    value: user.password.value,
    sensitive: true,
    staticId: true,
  });
}
for (const volume of stack.node.findAll()) {
  if (volume instanceof Volume && volume.node.id === smallVolume)
    volume.driverOpts = { type: 'tmpfs', device: 'tmpfs', o: 'size=128m' };
}
app.synth();
