/** Valkey with backups to a folder, using the benchmark's name prefix and network. */
import { App, TerraformOutput, TerraformStack } from 'cdktf';
import { resolve } from 'node:path';
import { Backup, Secret, DockerPlatform, ValkeyReplication } from '../lib';
import { PREFIX, SUBNET } from './names';

const app = new App();
const stack = new TerraformStack(app, 'local');
const platform = new DockerPlatform(stack, 'docker', {
  subnet: SUBNET,
  networkName: `${PREFIX}network`,
  removalPolicy: 'delete',
});
const cache = new ValkeyReplication(stack, 'cache', {
  ...{ platform, name: `${PREFIX}cache`, memoryMiB: 4096, downAfterMilliseconds: 30_000 },
  // A rewrite of the append-only file would fork the primary in the middle of a measurement.
  settings: { 'auto-aof-rewrite-percentage': 0 },
});
const key = Secret.fromFile(__filename).derive('key');
new Backup(stack, 'backup', {
  of: [cache],
  to: Backup.folder(resolve('backups')),
  every: '1d',
  keep: 1,
  key,
});
const access = { address: cache.nodes[0]?.address, password: cache.administratorPassword.value };
for (const [id, value] of Object.entries(access)) new TerraformOutput(stack, id, { value, sensitive: true });
app.synth();
