/** The local stack, using the benchmark's name prefix and network. */
import { App } from 'cdktf';
import { localImages } from '../stacks/images';
import { LocalStack } from '../stacks/local';
import { PREFIX, SUBNET } from './names';

const app = new App();
new LocalStack(app, 'local', { images: localImages(), prefix: PREFIX, subnet: SUBNET });
app.synth();
