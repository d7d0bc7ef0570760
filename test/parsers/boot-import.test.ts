import { nodeScript } from '../../lib/core/node/script';
import { must } from '../../scripts/command';
import { engineImages } from '../../scripts/engine-images';
import { provideImages } from '../e2e/support/test-images';

/** Runs the script on a node without data, and prints the configuration that it adds. */
const FIRST_BOOT = `set -e
mkdir -p /etc/rabbitmq/conf.d
printf %s "$DEFINITIONS" >/etc/rabbitmq/definitions.json
bash -c "$SCRIPT"
find /etc/rabbitmq/conf.d -name '*boot-import.conf' -exec cat {} +`;
const DISABLED = 'definitions.local.path = /etc/rabbitmq/empty.json';

beforeAll(() => provideImages());

it.each([
  ['is disabled', '3.13', 'shovel', DISABLED],
  ['runs', '3.13', 'federation-upstream', ''],
  ['runs', '4.0', 'shovel', ''],
])('the import at first boot %s for RabbitMQ %s with a %s', async (_, version, component, expected) => {
  const variables = [
    'RABBITMQ_NODENAME=rabbit@n-1',
    `DECLARED_VERSION=${version}`,
    `DEFINITIONS=${JSON.stringify({ parameters: [{ component, name: 'shovel' }] }, null, 2)}`,
    `SCRIPT=${nodeScript('rabbitmq-boot-import').text}`,
  ].map((variable) => `--env=${variable}`);
  const options = ['--rm', '--network=none', '--entrypoint=bash', ...variables];
  expect(await must('docker', 'run', ...options, engineImages().rabbitmq, '-c', FIRST_BOOT)).toBe(expected);
});
