// A replication and a user with no option that concerns data. A test also compiles it against release 0.7.0.
import { App } from 'cdktf';
import { readFileSync } from 'node:fs';
import * as brokers from '../../../lib';
import { useDevices } from './memory-disks';
import { addOutputs, dockerStack, Place } from './stack';

/** Settings that the test passes to the program. */
export interface ValkeyDefaultsSettings extends Place {
  readonly images: Readonly<Record<string, string>>;
  /** @default that of the construct */
  readonly hosts?: number;
  /** Users besides `app`. @default none */
  readonly users?: Readonly<Record<string, brokers.ValkeyUserOptions>>;
}

const SETTINGS = JSON.parse(readFileSync('settings.json', 'utf8')) as ValkeyDefaultsSettings;
const { prefix, images, hosts, users } = SETTINGS;

const app = new App();
const { stack, platform } = dockerStack(app, SETTINGS, brokers.Images.onEngine(images));
const cluster = new brokers.ValkeyReplication(stack, 'valkey', {
  platform,
  name: `${prefix}-valkey`,
  ...(hosts !== undefined && { hosts }),
});
for (const [name, options] of Object.entries({ app: {}, ...users })) cluster.addUser(name, options);
new brokers.HaproxyPair(stack, 'proxy', {
  platform,
  name: `${prefix}-proxy`,
  listeners: cluster.listeners(),
});
addOutputs(stack, {
  administrator_name: cluster.administratorName,
  administrator_password: cluster.administratorPassword.value,
});
if (process.env['DEVICES'] !== undefined) useDevices(app);
app.synth();
