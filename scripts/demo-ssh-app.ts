// The app of `npm run demo -- --platform ssh`. The context of its cdktf.json names the simulated servers.
import { App } from 'cdktf';
import { localImages } from '../stacks/images';
import { ServersStack, ServersStackProps } from '../stacks/servers';

const app = new App();
const servers = app.node.getContext('servers') as ServersStackProps;
new ServersStack(app, 'servers', { ...servers, images: localImages() });
app.synth();
