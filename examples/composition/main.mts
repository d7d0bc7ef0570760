import { App } from 'cdktf';
import { ApplicationStack, BrokerStack, NetworkStack } from './stacks.mts';

const app = new App();
const { network } = new NetworkStack(app, 'network', process.env['CIDR'] ?? '10.0.0.0/16');
const { cluster } = new BrokerStack(app, 'brokers', { network, deletionProtection: true });
new ApplicationStack(app, 'shop', { network, cluster, routingKey: 'invoice.*' });
new ApplicationStack(app, 'billing', { network, cluster, routingKey: 'order.*' });
app.synth();
