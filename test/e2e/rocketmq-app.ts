import { App, Fn, TerraformOutput } from 'cdktf';
import { readFileSync } from 'node:fs';
import { ImageNames, Images } from '../../lib/core/images';
import { defined } from '../../lib/core/model/options';
import { RocketMqTls } from '../../lib/rocketmq/cluster-props';
import { RocketMqTopicType } from '../../lib/rocketmq/declarations/topic';
import { Secret } from '../../lib/core/secret';
import { localImages } from '../../stacks/images';
import { RocketMqStack, RocketMqStackProps } from '../../stacks/rocketmq';

/** Settings of the stack that a test varies. */
export type RocketMqSettings = Omit<RocketMqStackProps, 'images' | 'tls'> & {
  readonly prefix: string;
  /** Types of more topics, each of which is called like its type and has a consumer group of its name. @default none */
  readonly types?: readonly RocketMqTopicType[];
  /** On this engine. @default those that set-up has made */
  readonly images?: ImageNames;
  /** Folder with `tls.crt` and `tls.key` for the proxies. @default none */
  readonly certificate?: string;
};

const {
  prefix,
  types = [],
  certificate,
  images,
  ...settings
} = JSON.parse(readFileSync('settings.json', 'utf8')) as RocketMqSettings;
const tls = certificate === undefined ? undefined : tlsIn(certificate);
const app = new App();
const stack = new RocketMqStack(app, 'local', {
  ...settings,
  ...defined({ tls }),
  prefix: `${prefix}-`,
  images: images === undefined ? localImages() : Images.onEngine(images),
});
for (const type of types) {
  stack.cluster.addTopic(type, { type });
  stack.cluster.addConsumerGroup(type, { ordered: type === 'FIFO' });
}
// May receive, and not send.
const password = Secret.generate(stack, 'reader-password');
stack.cluster.addUser('reader', { password });
stack.cluster.addAcl('reader', { topics: ['*'], consumerGroups: ['*'], actions: ['Sub', 'Get'] });
new TerraformOutput(stack, 'reader_password', { value: password.value, sensitive: true, staticId: true });
app.synth();

function tlsIn(folder: string): RocketMqTls {
  const key = Secret.of(Fn.file(`${folder}/tls.key`));
  return { certificate: readFileSync(`${folder}/tls.crt`, 'utf8'), key };
}
