import { expect, it, onTestFinished } from 'vitest';
import { DeployedRow } from '../../test/e2e/contract/deployed-row';
import { Product } from '../../test/e2e/contract/rows';
import { Disks } from './disks';
import { Hosts } from '../../test/e2e/recovery/hosts';
import { RECOVERY_SECONDS, unconsumedTraffic } from '../../test/e2e/recovery/scenario';

const PLACE = { prefix: 'e2e-power-cut', subnet: '172.31.85.0/24' };

/**
 * The guarantees in the manual: the product, whether its flushing is turned off, and whether it keeps all
 * messages.
 */
const PROMISES: readonly (readonly [Product, 'as it comes' | 'unflushed', 'all' | 'all but the newest'])[] = [
  ['rabbitmq', 'as it comes', 'all'],
  ['valkey', 'as it comes', 'all'],
  ['zookeeper', 'as it comes', 'all'],
  ['kafka', 'as it comes', 'all'],
  ['kafka', 'unflushed', 'all but the newest'],
  ['rocketmq', 'as it comes', 'all'],
];

// For a product that keeps all messages, the power cut comes right after the first deploy, while unflushed
// files are still only in memory.
it.for(PROMISES)(
  '%s, %s, keeps %s and is healthy after a power cut of all replicas',
  async ([product, setting, keeps]) => {
    const settings = { ...PLACE, flushed: setting !== 'unflushed' };
    const cluster = await DeployedRow.of(product, settings);
    const disks = new Disks(cluster);
    onTestFinished(async () => {
      await cluster.remove();
      await disks.remove();
    });
    await disks.create();
    await cluster.mustApply();

    const hosts = await Hosts.of(cluster.directory, cluster.group);
    const [traffic, consume] = await unconsumedTraffic(cluster);
    await traffic.goesOn(100);
    const older = traffic.keys;
    if (keeps !== 'all') {
      await disks.flush();
      await traffic.goesOn(100);
    }
    await hosts.freeze();
    const before = traffic.keys;
    await disks.cutPower(() => hosts.kill(...hosts.names));
    await hosts.start(hosts.names);
    await hosts.recover(RECOVERY_SECONDS);
    consume();

    const { lost } = await traffic.stop();
    console.log(`${product}, ${setting}: ${before.length} acknowledged before the cut, ${lost.length} lost`);
    expect(hosts.followed).toEqual([]);
    expect(keeps === 'all' ? lost : lost.filter((key) => older.includes(key))).toEqual([]);
    // Proves that the power cut loses unflushed writes.
    if (keeps !== 'all') expect(lost).not.toEqual([]);
  },
);
