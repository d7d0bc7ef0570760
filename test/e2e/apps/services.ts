import { App } from 'cdktf';
import { Images } from '../../../lib';
import { TWO_IMAGES, TwoServices } from '../support/two-services';
import { addOutputs, dockerStack } from './stack';

/** Settings that a test varies. */
export interface ServicesSettings {
  readonly prefix: string;
  readonly greeting: string;
  /** The group's name without the prefix. */
  readonly group: string;
}

export function declare(app: App, { prefix, greeting, group }: ServicesSettings): void {
  const { stack, platform } = dockerStack(
    app,
    { prefix, subnet: '172.30.14.0/24' },
    Images.onEngine(TWO_IMAGES),
  );
  const { nodes: hosts } = new TwoServices(stack, 'two', {
    platform,
    name: `${prefix}-${group}`,
    hosts: 2,
    greeting,
  });
  addOutputs(stack, { addresses: hosts.map(({ address }) => address) });
}
