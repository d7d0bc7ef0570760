import { TerraformOutput, TerraformStack } from 'cdktf';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Secret } from '../../../lib/core/secret';
import { RabbitMqCluster } from '../../../lib/rabbitmq/cluster';
import { Outputs } from './deployment';

const FILE = 'devices';

/** Makes the app in `directory` declare `count` users, each with its own password. */
export function declareDevices(directory: string, count: number): void {
  writeFileSync(join(directory, FILE), String(count));
}

/** Adds those users to the cluster of `stack`, and the credentials of the last one to its outputs. */
export function addDevices(stack: TerraformStack): void {
  if (!existsSync(FILE)) return;
  const cluster = stack.node.findAll().find((each) => each instanceof RabbitMqCluster);
  const seed = Secret.generate(stack, 'devices');
  const names = Array.from(
    { length: Number(readFileSync(FILE, 'utf8')) },
    (_, index) => `device-${index + 1}`,
  );
  const permissions = [{ vhost: '/', configure: '.*', write: '.*', read: '.*' }];
  for (const name of names) cluster?.addUser(name, { password: seed.derive(name), permissions });
  const last = names.at(-1) ?? '';
  const value = { administrator_name: last, administrator_password: seed.derive(last).value };
  new TerraformOutput(stack, 'device', { value, sensitive: true });
}

/** Returns `outputs` with the credentials of the last device in place of the administrator's. */
export function asLastDevice(outputs: Outputs & { readonly device?: object }): Outputs {
  if (outputs.device === undefined) throw new Error('the stack has no devices');
  return { ...outputs, ...outputs.device };
}
