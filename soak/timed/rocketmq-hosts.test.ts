import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { must, run } from '../../scripts/command';
import { engineImages } from '../../scripts/engine-images';
import type { RocketMqSettings } from '../../test/e2e/apps/products';
import { agentLines } from '../../test/e2e/support/agent-lines';
import { anotherBuild } from '../../test/e2e/support/another-build';
import { Deployment } from '../../test/e2e/support/deployment';
import { takeAway } from '../../test/e2e/support/take-away';
import { buildFrugalImage, RARE_TIMER_FLUSH } from '../../test/e2e/rocketmq/frugal-servers';
import { expectSameLog } from '../rocketmq/log';
import { roleOf } from '../../test/e2e/rocketmq/servers';
import { expectNoLoss } from '../../test/e2e/support/steady-traffic';
import { loginOf, RocketMqAccess, rocketMqClient } from '../../test/e2e/traffic/rocketmq';
import { Traffic } from '../../test/e2e/traffic/traffic';

/** Lets a few hundred messages fill several log files. By default, a file has 1 GiB. */
const SMALL_FILES = `mappedFileSizeCommitLog=${64 * 1024}`;

/** Roles of the brokers that a deployment has, by host and group, e.g. `1-broker-a`. */
async function rolesIn(
  deployment: Deployment<RocketMqSettings>,
  prefix: string,
): Promise<Readonly<Record<string, string>>> {
  const containers = (await deployment.leftovers()).filter((name) => /-broker-\w$/.test(name)).sort();
  const roles = await Promise.all(containers.map(roleOf));
  return Object.fromEntries(
    containers.map((name, index) => [name.slice(`${prefix}-rocketmq-`.length), roles[index] ?? '']),
  );
}

/** Expects that the brokers within each group of a deployment have the same messages. */
async function expectSameLogs(deployment: Deployment<RocketMqSettings>): Promise<void> {
  const containers = (await deployment.leftovers()).filter((name) => /-broker-\w$/.test(name));
  for (const group of new Set(containers.map((name) => name.slice(-'broker-a'.length))))
    await expectSameLog(containers.filter((name) => name.endsWith(group)));
}

describe.each([
  {
    what: 'fixed masters, and a group less with the host of its master',
    prefix: 'e2e-mqf',
    subnet: '172.30.96.0/24',
    // The memory that a broker gets on a machine with 2 GB.
    before: { hosts: 3, groups: 3, replication: 'async', memoryMiB: { broker: 400 } },
    after: { hosts: 2, groups: 2 },
    roles: {
      '1-broker-a': /^master/,
      '2-broker-a': /^slave/,
      '2-broker-b': /^master/,
      '1-broker-b': /^slave/,
    },
  },
  {
    what: 'controllers, where a copy moves to another host',
    prefix: 'e2e-mqc',
    subnet: '172.30.98.0/24',
    before: { hosts: 4, groups: 3 },
    after: { hosts: 3 },
    roles: {
      '1-broker-a': /of broker-a/,
      '2-broker-a': /of broker-a/,
      '2-broker-b': /of broker-b/,
      '3-broker-b': /of broker-b/,
      '3-broker-c': /of broker-c/,
      '1-broker-c': /of broker-c/,
    },
  },
] as const)('a host less with $what', ({ prefix, subnet, before, after, roles }) => {
  // With the normal image, up to 14 servers would leave a proxy too little CPU time to start on two cores.
  const images = { proxy: engineImages().proxy, rocketmq: `${prefix}:brief` };
  const deployment = new Deployment<RocketMqSettings>(
    {
      prefix,
      subnet,
      images,
      readyTimeoutSeconds: 600,
      extraLines: [SMALL_FILES, RARE_TIMER_FLUSH],
      ...before,
    },
    'rocketmq',
  );

  beforeAll(async () => {
    await buildFrugalImage(images.rocketmq);
    await deployment.mustApply();
  });

  const anotherImage = `cdktf-brokers-test/another-build:${prefix}`;

  afterAll(async () => {
    await takeAway(deployment);
    await run('docker', ['rmi', anotherImage, images.rocketmq]);
  });

  it('loses nothing while messages go through', async () => {
    const traffic = await Traffic.start(
      rocketMqClient(loginOf(await deployment.outputs<RocketMqAccess>()), 'orders'),
    );
    await traffic.goesOn();
    deployment.change(after);
    const { code, output } = await deployment.apply();
    console.log(agentLines(output).join('\n'));
    expect(code, output).toBe(0);
    await expectNoLoss('a host less', traffic, 100);
    const found = await rolesIn(deployment, prefix);
    expect(Object.keys(found).sort()).toEqual(Object.keys(roles).sort());
    for (const [broker, role] of Object.entries(roles)) expect(found[broker], broker).toMatch(role);
    await expectSameLogs(deployment);
    expect((await deployment.plan()).output).toContain('No changes.');
  });

  it('replaces one container after the other for another image, while messages go through', async () => {
    await anotherBuild(images.rocketmq, anotherImage);
    const traffic = await Traffic.start(
      rocketMqClient(loginOf(await deployment.outputs<RocketMqAccess>()), 'orders'),
    );
    await traffic.goesOn();
    deployment.change({ images: { proxy: engineImages().proxy, rocketmq: anotherImage } });
    const { code, output } = await deployment.apply();
    const lines = agentLines(output);
    console.log(lines.join('\n'));
    expect(code, output).toBe(0);
    await expectNoLoss('another image', traffic, 45);
    const replaced = lines.filter((line) => line.endsWith('replaced (image)'));
    const brokers = Object.keys(await rolesIn(deployment, prefix));
    expect(replaced.filter((line) => line.includes('broker-'))).toHaveLength(brokers.length);
    await expectSameLogs(deployment);
    expect((await deployment.plan()).output).toContain('No changes.');
  });

  it('copies all messages to a broker whose disk is lost, one after the other', async () => {
    let lost = (): void => undefined;
    const traffic = await Traffic.start(
      rocketMqClient(
        loginOf(await deployment.outputs<RocketMqAccess>()),
        'orders',
        new Promise<void>((done) => (lost = done)),
      ),
    );
    // Enough messages for several files in each log.
    await traffic.goesOn(600);
    // With fixed masters, this is the slave and then its master, which can get its messages only from that
    // slave.
    for (const broker of ['2-broker-a', '1-broker-a']) {
      const container = `${prefix}-rocketmq-${broker}`;
      const mounts = await must(
        'docker',
        'inspect',
        '--format={{range .Mounts}}{{.Name}} {{end}}',
        container,
      );
      await must('docker', 'rm', '--force', '--volumes', container);
      await must('docker', 'volume', 'rm', ...mounts.trim().split(' '));
      const { code, output } = await deployment.apply();
      console.log(agentLines(output).join('\n'));
      expect(code, output).toBe(0);
      await traffic.goesOn();
    }
    lost();
    await expectNoLoss('the disks of both brokers of a group are lost, one after the other', traffic);
    await expectSameLogs(deployment);
    expect((await deployment.plan()).output).toContain('No changes.');
  });
});
