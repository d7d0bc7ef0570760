/** The stack `rocketmq`, using the benchmark's name prefix and network. */
import { App } from 'cdktf';
import { localImages } from '../stacks/images';
import { RocketMqStack } from '../stacks/rocketmq';
import { PREFIX, SUBNET } from './names';

const app = new App();
new RocketMqStack(app, 'local', { images: localImages(), prefix: PREFIX, subnet: SUBNET });
app.synth();
