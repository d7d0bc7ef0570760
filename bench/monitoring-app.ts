/** The stack with monitoring under names and in a network of its own. */
import { App } from 'cdktf';
import { MonitoringStack } from '../stacks/monitoring';
import { PREFIX, SUBNET } from './names';

const app = new App();
new MonitoringStack(app, 'local', { prefix: PREFIX, subnet: SUBNET });
app.synth();
