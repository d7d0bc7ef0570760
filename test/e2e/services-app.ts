import { App, TerraformOutput, TerraformStack } from 'cdktf';
import { readFileSync } from 'node:fs';
import { DockerPlatform } from '../../lib/docker/docker-platform';
import { Images } from '../../lib/core/images';
import { TWO_IMAGES, TwoServices } from './support/two-services';

/** What a test varies of it. */
export interface ServicesSettings {
  readonly prefix: string;
  readonly greeting: string;
  /** Name of the group after the prefix. */
  readonly group: string;
}

const { prefix, greeting, group } = JSON.parse(readFileSync('settings.json', 'utf8')) as ServicesSettings;
const app = new App();
const stack = new TerraformStack(app, 'local');
const platform = new DockerPlatform(stack, 'docker', {
  subnet: '172.30.14.0/24',
  images: Images.onEngine(TWO_IMAGES),
  networkName: `${prefix}-network`,
});
const { hosts } = new TwoServices(stack, 'two', { platform, name: `${prefix}-${group}`, hosts: 2, greeting });
new TerraformOutput(stack, 'addresses', { value: hosts.map(({ address }) => address), staticId: true });
app.synth();
