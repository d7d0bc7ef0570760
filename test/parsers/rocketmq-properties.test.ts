import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { BROKER_PROPERTIES } from '../../lib/rocketmq/config/broker-names';
import { PROXY_PROPERTIES } from '../../lib/rocketmq/config/proxy-names';
import { KnownProperties, PropertyNames } from '../../lib/rocketmq/config/value-kinds';
import { must } from '../../scripts/command';
import { engineImages } from '../../scripts/engine-images';

function kindsOf(names: PropertyNames): object {
  return Object.fromEntries(new KnownProperties('properties', names).kinds);
}

it('the known properties are those that the classes of RocketMQ can set', async () => {
  const script = readFileSync(join(__dirname, 'rocketmq-setters.py'), 'utf8');
  const container = ['run', '--rm', '--network=none', '--entrypoint=python3', engineImages().rocketmq];
  const setters: unknown = JSON.parse(await must('docker', ...container, '-c', script, '/opt/rocketmq/lib'));
  expect({ broker: kindsOf(BROKER_PROPERTIES), proxy: kindsOf(PROXY_PROPERTIES) }).toEqual(setters);
});
