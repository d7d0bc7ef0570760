// The stack `shop` under another name, so that a user's own may run beside the test.
import { App } from 'cdktf';
import { ShopStack } from '../../stacks/shop';

const app = new App();
new ShopStack(app, 'e2e-shop', { subnet: '172.26.77.0/24' });
app.synth();
