import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readEnvironments } from '../../../lib/environments';
import { EnvironmentSettings } from '../../../lib/environments/schema/settings-schema';
import { createTestFolder } from '../../written-stack';

/** Reads a file of three servers with the cluster `main`, whose entry has `lines`. */
export function readWithCluster(product: string, ...lines: readonly string[]): EnvironmentSettings {
  const own = product === 'rabbitmq' ? ['frontEnd: haproxy-keepalived', 'floatingAddress: 192.0.2.100'] : [];
  const text = [
    'machines: [ops@192.0.2.1, ops@192.0.2.2, ops@192.0.2.3]',
    'clients: [192.0.2.0/24]',
    'clusters:',
    '  main:',
    ...[...lines, `product: ${product}`, ...own].map((line) => `    ${line}`),
  ].join('\n');
  const folder = createTestFolder();
  writeFileSync(join(folder, 'prod.yaml'), text);
  const [environment] = readEnvironments(folder, {});
  return environment !== undefined && 'settings' in environment ? environment.settings : expect.unreachable();
}
