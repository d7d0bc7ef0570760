import { expect, it, onTestFinished } from 'vitest';
import { engineImages } from '../../scripts/engine-images';
import { EcsProd, inCluster, startedAnew } from '../../test/e2e/ecs/prod';
import { EarlierVersion } from '../../test/e2e/support/earlier-version';
import { expectServed } from '../../test/e2e/support/steady-traffic';
import { provideSeries } from '../../test/e2e/support/test-images';

it.each([
  { commit: 'cba69cf', version: '4.3', image: () => Promise.resolve(engineImages().rabbitmq) },
  { commit: 'f50f43c', version: '4.0', image: () => provideSeries('4.0') },
])(
  'protected machines of commit $commit are taken over while they stay available',
  async ({ commit, version, image }) => {
    const earlier = await EarlierVersion.at(commit, { onEngine: false });
    const prod = await EcsProd.start('e2e-older', '172.30.192.0/20', {
      ...engineImages(),
      rabbitmq: await image(),
    });
    onTestFinished(async () => {
      await prod.remove();
      earlier.remove();
    });
    // Environments of f50f43c have neither a timeout nor an image source.
    prod.useEarlier(earlier.stacks, {
      deletionProtection: true,
      readyTimeoutSeconds: undefined,
      imageSource: undefined,
    });
    const { code, output } = await prod.environments.deploy('prod');
    expect(code, output).toBe(0);
    // A deploy of f50f43c ends before its brokers are healthy.
    await expect
      .poll(() => prod.membersOf('orders'), { timeout: 300_000, interval: 2000 })
      .toEqual(prod.hosts);
    const { outputs, provider } = prod;
    const [before, operations] = [await prod.uptimes(), provider.journal.length];

    const traffic = prod.traffic();
    await traffic.goesOn();
    prod.useCurrent({ deletionProtection: true, ...inCluster({ version }) });
    await prod.deploy();
    await expectServed(`a deploy over machines of commit ${commit}`, traffic);
    expect(startedAnew(before, await prod.uptimes(), 'machine')).toEqual([]);
    const deleted = provider.journal.slice(operations).filter(({ operation }) => operation === 'delete');
    expect(deleted.filter(({ type }) => /instance|disk|load_balancer|vpc|vswitch/.test(type))).toEqual([]);
    expect(prod.outputs).toMatchObject(outputs);
    await prod.expectNoChanges();
    expect(await prod.failingDeploy(inCluster({ hosts: 1 }))).toContain('deletionProtection');
  },
);
