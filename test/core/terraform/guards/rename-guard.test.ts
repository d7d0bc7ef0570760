import { App, TerraformStack, Testing } from 'cdktf';
import { Construct } from 'constructs';
import * as brokers from '../../../../lib';
import { PLATFORMS } from '../platforms';
import { Configuration, configurationOf, GuardedState, Program, withoutProviders } from './guarded-stack';

/** Keeps only the guards, which need no provider. */
function guardsOf(program: Program, variables: Record<string, string> = {}): object {
  const { resource, locals = {} }: Configuration = configurationOf(program, variables);
  const isGuard = (name: string): boolean => /(?:^|\.)(?:platform|cluster)(?:Names|Count)/.test(name);
  const blocks = Object.entries(resource.terraform_data)
    .filter(([name]) => isGuard(name))
    .map(([name, block]: [string, { depends_on?: string[] }]): [string, object] => [
      name,
      { ...block, depends_on: block.depends_on?.filter(isGuard) },
    ]);
  return {
    locals: Object.fromEntries(Object.entries(locals).filter(([name]) => isGuard(name))),
    resource: { terraform_data: Object.fromEntries(blocks) },
  };
}

function caches(...ids: readonly string[]): Program {
  return (stack) => {
    const platform = PLATFORMS.Docker(stack, 'docker');
    for (const id of ids) new brokers.ValkeyReplication(stack, id, { platform });
  };
}

describe('a rename', () => {
  it.each(Object.entries(PLATFORMS))('of a platform or a cluster is rejected on %s', async (_, create) => {
    const named = (platform: string, cluster: string, scope?: string): object =>
      guardsOf((stack) => {
        const place = create(scope === undefined ? stack : new Construct(stack, scope), platform);
        new brokers.ValkeyReplication(stack, cluster, { platform: place });
      });
    const state = new GuardedState();
    expect(await state.apply(named('servers', 'cache'))).toBe('');
    const rejection = await state.apply(named('machines', 'cache'));
    expect(rejection).toContain('This plan removes a platform and adds machines.');
    expect(rejection).not.toContain('removes a cluster');
    expect(await state.apply(named('servers', 'cache', 'site'))).toContain('and adds site/servers.');
    expect(await state.apply(named('servers', 'sessions'))).toContain('removes a cluster and adds sessions.');
    state.folder.write(named('servers', 'cache', 'Default'));
    expect(state.folder.plan()).toBe('empty');
  });

  it('changes nothing in the stack, so that the old name works again', async () => {
    const named = (platform: string, id: string, name: string): object =>
      configurationOf((stack) => {
        new brokers.ValkeyReplication(stack, id, { platform: PLATFORMS.SSH(stack, platform), name });
      });
    const state = new GuardedState();
    expect(await state.apply(named('servers', 'cache', 'cache'))).toBe('');
    expect(await state.apply(named('machines', 'cache', 'cache'))).toContain('BROKERS_NEW=machines');
    expect(await state.apply(named('servers', 'sessions', 'cache'))).toContain('BROKERS_NEW=cache');
    expect(await state.apply(named('servers', 'cache', 'sessions'))).toContain('BROKERS_NEW=sessions');
    state.folder.write(named('servers', 'cache', 'cache'));
    expect(state.folder.plan()).toBe('empty');
  });

  it('of a platform on servers fails a destroy, which would leave its hosts running', async () => {
    const named = (id: string): object => {
      const stack = new TerraformStack(new App(), 'shop');
      new brokers.ValkeyReplication(stack, 'cache', { platform: PLATFORMS.SSH(stack, id) });
      const whole = JSON.parse(Testing.synth(stack, true)) as Configuration;
      const { poolPlatforms } = whole.resource.terraform_data;
      const { locals, resource } = withoutProviders(stack);
      return { locals, resource: { terraform_data: { ...resource.terraform_data, poolPlatforms } } };
    };
    const state = new GuardedState();
    expect(await state.apply(named('servers'))).toBe('');
    expect(await state.apply(named('machines'), '-destroy')).toContain('The state has the platform servers,');
    expect(state.folder.addresses()).toContainEqual(expect.stringContaining('servers_Machines_removal'));
    expect(await state.apply(named('servers'), '-destroy')).toBe('');
  });

  it('is distinguished from additions and removals, even in the same plan', async () => {
    const state = new GuardedState();
    for (const ids of [['a'], ['b', 'a', 'c'], ['c', 'b']])
      expect(await state.apply(guardsOf(caches(...ids)))).toBe('');
    expect(await state.apply(guardsOf(caches('c', 'd', 'e')))).toContain('adds d, e.');
    expect(await state.apply(guardsOf(caches('d')))).toContain('adds d.');
    for (const ids of [[], ['d']]) expect(await state.apply(guardsOf(caches(...ids)))).toBe('');
  });

  it('passes once all new names are confirmed, and is rejected again afterwards', async () => {
    const state = new GuardedState();
    await state.apply(guardsOf(caches('a')));
    expect(await state.apply(guardsOf(caches('b', 'c'), { BROKERS_NEW: 'c@1' }))).toContain(
      'BROKERS_NEW=c@1,b@',
    );
    expect(await state.apply(guardsOf(caches('b', 'c'), { BROKERS_NEW: 'b@1, c@1' }))).toBe('');
    expect(state.folder.plan()).toBe('empty');
    expect(await state.apply(guardsOf(caches('b', 'a'), { BROKERS_NEW: 'b@1,c@1,a@1' }))).toBe('');
    expect(await state.apply(guardsOf(caches('b', 'c'), { BROKERS_NEW: 'b@1,c@1' }))).toContain('adds c.');
  });

  it('passes once for each entry in the code, and not for one that was deployed before', async () => {
    const confirmed = (id: string, ...entries: readonly string[]): object =>
      guardsOf((stack) => {
        caches(id)(stack);
        brokers.confirm(stack, { new: entries });
      });
    const state = new GuardedState();
    await state.apply(confirmed('a', 'b'));
    const [, entry = ''] =
      /\{"shop":\{"new":\["(b@.+?)"\]\}\}/.exec(await state.apply(confirmed('b', 'b'))) ?? [];
    expect(entry).not.toBe('');
    expect(await state.apply(confirmed('b', 'b', entry))).toBe('');
    expect(state.folder.plan()).toBe('empty');
    expect(await state.apply(confirmed('a', entry, 'a'))).toBe('');
    expect(await state.apply(confirmed('b', entry, 'a'))).toContain('adds b.');
  });

  it('is not checked during an import or refresh, whose state may have no names or other ones', async () => {
    const state = new GuardedState();
    const withImported = (id: string): object => {
      const guards = guardsOf(caches(id)) as Configuration;
      return { ...guards, resource: { terraform_data: { ...guards.resource.terraform_data, network: {} } } };
    };
    state.folder.write(withImported('a'));
    state.folder.import('terraform_data.network', 'id');
    expect(await state.apply(withImported('a'))).toBe('');
    expect(await state.apply(withImported('b'), '-refresh-only')).toBe('');
    expect(await state.apply(withImported('b'))).toContain('adds b.');
  });

  it('is checked for all products and the monitoring host, but not for proxies, which have no data', () => {
    const { locals } = configurationOf((stack) => {
      const platform = PLATFORMS.Docker(stack, 'docker');
      const orders = new brokers.RabbitMqCluster(stack, 'orders', { platform });
      new brokers.HaproxyPair(stack, 'front', { platform, listeners: orders.listeners() });
      new brokers.RocketMqCluster(stack, 'jobs', { platform });
      new brokers.KafkaCluster(stack, 'events', { platform });
      new brokers.ZooKeeperEnsemble(stack, 'locks', { platform });
      new brokers.ValkeyReplication(stack, 'cache', { platform });
      new brokers.Monitoring(stack, 'watch', { platform }).watch(orders);
    });
    const names = [...String(locals?.['clusterNames']).matchAll(/ = "(\w+)"/g)].map(([, name]) => name);
    expect(names).toEqual(['orders', 'jobs', 'events', 'locks', 'cache', 'watch']);
  });
});
