import { App } from 'cdktf';
import { readFileSync } from 'node:fs';
import { ImageNames, Images } from '../../lib/core/images';
import { localImages } from '../../stacks/images';
import { ZooKeeperStack, ZooKeeperStackProps } from '../../stacks/zookeeper';

/** Settings of the stack that a test varies. */
export type ZooKeeperSettings = Omit<ZooKeeperStackProps, 'images' | 'tls' | 'version'> & {
  readonly prefix: string;
  /** On this engine. @default those that set-up has made */
  readonly images?: ImageNames;
};

const { prefix, images, ...settings } = JSON.parse(
  readFileSync('settings.json', 'utf8'),
) as ZooKeeperSettings;
const app = new App();
new ZooKeeperStack(app, 'local', {
  ...settings,
  prefix: `${prefix}-`,
  images: images === undefined ? localImages() : Images.onEngine(images),
});
app.synth();
