import { EventEmitter, once } from 'node:events';
import { expect, it } from 'vitest';
import { run } from '../../../scripts/command';
import type { ContractOutputs } from '../apps/contract';
import type { PowerCutSettings } from '../apps/power-cut';
import type { Product } from '../contract/rows';
import { Deployment } from '../support/deployment';
import { Traffic } from '../traffic/traffic';
import { Disks } from './disks';
import { Hosts } from './hosts';
import { RECOVERY_ROWS } from './rows';

const PREFIX = 'e2e-power-cut';
const SUBNET = '172.31.85.0/24';
const IMAGE = `${PREFIX}:brief`;
const RECOVERY_SECONDS = 240;

/** Has the promises of the manual: the product, whether it is told to flush, and whether it keeps all. */
const PROMISES: readonly (readonly [Product, 'as it comes' | 'flushed', 'all' | 'all but the newest'])[] = [
  ['rabbitmq', 'as it comes', 'all'],
  ['valkey', 'as it comes', 'all'],
  ['zookeeper', 'as it comes', 'all'],
  ['kafka', 'as it comes', 'all but the newest'],
  ['kafka', 'flushed', 'all'],
  ['rocketmq', 'as it comes', 'all but the newest'],
  ['rocketmq', 'flushed', 'all'],
];

// The cut comes right after the first deploy, while files that nobody has flushed are in memory alone.
it.for(PROMISES)('%s, %s, keeps %s and serves after a power cut of all copies', async (promise, test) => {
  const [product, setting, keeps] = promise;
  const { ROW: row } = await RECOVERY_ROWS[product]();
  const disks = new Disks('e2e-disks-power-cut');
  const place = { prefix: PREFIX, subnet: SUBNET, product, users: ['app'], value: row.value };
  const settings = { ...place, images: await row.images(IMAGE), devices: [], flushed: setting === 'flushed' };
  const deployment = new Deployment<PowerCutSettings>(settings, 'power-cut');
  test.onTestFinished(async () => {
    await deployment.remove();
    await disks.remove();
    // Not every row builds one.
    await run('docker', ['rmi', IMAGE]);
  });
  await disks.add((await deployment.plan()).output.match(/docker_volume\.\S+ will be created/g)?.length ?? 0);
  deployment.change({ devices: disks.devices });
  await deployment.mustApply();
  const hosts = await Hosts.of(deployment.directory, `${PREFIX}-it`);

  const { endpoint, passwords } = await deployment.outputs<ContractOutputs>();
  const events = new EventEmitter();
  const login = { endpoint, user: 'app', password: passwords['app'] ?? '' };
  const client = row.client(login, once(events, 'recovered'));
  test.onTestFinished(() => client.close());
  const traffic = await Traffic.start(client);
  await traffic.goesOn(100);
  await hosts.freeze();
  const before = traffic.count;
  await disks.cutPower(() => hosts.kill(...hosts.names));
  await hosts.start(hosts.names);
  await hosts.recover(RECOVERY_SECONDS);

  events.emit('recovered');
  const { lost } = await traffic.stop();
  console.log(`${product}, ${setting}: ${before} acknowledged before the cut, ${lost.length} lost`);
  expect(hosts.followed).toEqual([]);
  if (keeps === 'all') expect(lost).toEqual([]);
  // Proves that the cut loses what is not flushed. RocketMQ may just have flushed.
  else if (product === 'kafka') expect(lost).not.toEqual([]);
});
