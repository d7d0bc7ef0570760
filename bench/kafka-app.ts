/** The stack `kafka`, using the benchmark's name prefix and a separate network. */
import { App } from 'cdktf';
import { localImages } from '../stacks/images';
import { KafkaStack } from '../stacks/kafka';
import { PREFIX } from './names';

const app = new App();
new KafkaStack(app, 'local', {
  images: localImages(),
  prefix: PREFIX,
  subnet: '172.26.24.0/24',
  topics: ['orders', 'unflushed'],
  topicOptions: { unflushed: { config: { 'flush.messages': 1_000_000_000 } } },
});
app.synth();
