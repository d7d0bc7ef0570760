// The app for end-to-end tests. Its argument names a stack in `apps`, which receives the contents of
// `settings.json`.
import { App } from 'cdktf';
import { readFileSync } from 'node:fs';
import { declare as local } from './apps/local';
import { useDevices } from './apps/memory-disks';
import { PRODUCT_STACKS } from './apps/products';

type Declare = (app: App, settings: never) => void | Promise<void>;

const BUNDLED: Readonly<Record<string, Declare>> = { local, ...PRODUCT_STACKS };

async function synthesise(name = 'local'): Promise<void> {
  const declare = BUNDLED[name] ?? ((await import(`./apps/${name}.js`)) as { declare: Declare }).declare;
  const app = new App();
  await declare(app, JSON.parse(readFileSync('settings.json', 'utf8')) as never);
  useDevices(app);
  app.synth();
}

void synthesise(process.argv[2]);
