// Deploys a change that passes every check, and crashes the first broker that gets it.
import { DeployedRow } from './contract/deployed-row';
import { dockerSite } from './contract/docker-site';
import { ServersSite } from './contract/servers-site';
import { ISite } from './contract/site';
import { LIMIT_MILLISECONDS } from './contract/step';
import { slowDownTraffic } from './traffic/pace';

describe.each<[string, () => ISite | Promise<ISite>]>([
  [
    'Docker',
    () => ({
      ...dockerSite('rabbitmq', ''),
      place: { prefix: 'e2e-roll-back', subnet: '172.26.214.0/24' },
    }),
  ],
  [
    'servers',
    () => ServersSite.start('roll-back', '172.25.231.0/24', ['docker', 'docker', 'docker'], { hosts: 1 }),
  ],
])('on %s', { timeout: LIMIT_MILLISECONDS }, (platform, startSite) => {
  let site: ISite;
  let cluster: DeployedRow;

  beforeAll(async () => {
    slowDownTraffic(5);
    site = await startSite();
    cluster = await DeployedRow.of('rabbitmq', site.place);
    await cluster.mustApply();
  }, LIMIT_MILLISECONDS);

  afterAll(async () => {
    await site.remove?.();
    await cluster.remove();
  }, LIMIT_MILLISECONDS);

  // With the first flag, the broker boots and may pass a health check before it exits.
  it.each([
    ['files', { erlangFlags: '-s no_such_module' }, 'terminating during boot'],
    ['files and container settings', { erlangFlags: '-config /no/such/file', cpus: 1.5 }, 'no/such/file'],
  ])('a broker gets its previous %s back, and nothing is lost', async (_kind, props, error) => {
    const before = await site.restartsOf(cluster.servers);
    const output = await cluster.underTraffic('a roll-back', async () => {
      const began = Date.now();
      const printed = await cluster.errorOf({ props });
      console.log(`the whole deploy took ${Math.round((Date.now() - began) / 1000)} s`);
      return printed;
    });
    expect(output).toMatch(new RegExp(`${error}[^]*It runs with its previous files and settings again`));
    const after = await site.restartsOf(cluster.servers);
    expect(after.filter(({ startedAt }, index) => startedAt !== before[index]?.startedAt)).toHaveLength(1);

    await cluster.outputOf({ props: {} });
    expect(await site.restartsOf(cluster.servers)).toEqual(after);
    await cluster.succeeds('status');
  });

  it('applies a CPU limit and Erlang flags that work', async () => {
    await cluster.outputOf({ props: { cpus: 1.5, erlangFlags: '+P 300000' } });
    const server = await site.serverOf(cluster.servers[0] ?? '');
    const quota = 'cat /sys/fs/cgroup/cpu.max /sys/fs/cgroup/cpu/cpu.cfs_quota_us 2>/dev/null || :';
    // The containers of a simulated server do not see a CPU controller.
    if (platform === 'Docker') expect(await server.exec('sh', '-c', quota)).toMatch(/^150000\b/);
    expect(await server.exec('sh', '-c', 'cat /proc/[0-9]*/cmdline | tr "\\0" " "')).toContain('-P 300000');
  });
});
