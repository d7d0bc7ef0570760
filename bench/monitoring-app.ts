/** The monitoring stack, using the benchmark's name prefix and network. */
import { App } from 'cdktf';
import { MonitoringStack } from '../stacks/monitoring';
import { PREFIX, SUBNET } from './names';

const app = new App();
new MonitoringStack(app, 'local', { prefix: PREFIX, subnet: SUBNET });
app.synth();
