import { App, TerraformStack } from 'cdktf';
import { Construct } from 'constructs';
import * as brokers from '../../../../lib';
import { MOVE_GUARD } from '../../../../lib/core/terraform/guards/guard-names';
import { findUnguardedLoss } from '../../../../lib/migrations/unguarded-state';
import { PLATFORMS } from '../platforms';
import { Configuration, GuardedState, withoutProviders } from './guarded-stack';

/** Returns the stack `base` of an app. A stack without clusters has no construct of the library. */
function createBase(own: readonly string[], others: readonly string[], wrapper = 'Default'): TerraformStack {
  const app = new App();
  const [base, other] = [new TerraformStack(app, 'base'), new TerraformStack(app, 'brokers')];
  for (const [scope, names] of [
    [base, own],
    [new Construct(other, wrapper), others],
  ] as const) {
    if (names.length === 0) continue;
    const platform = PLATFORMS.SSH(scope, 'servers');
    for (const name of names) new brokers.ValkeyReplication(scope, name, { platform });
  }
  for (const stack of [base, other]) stack.prepareStack();
  return base;
}

function synthesise(...args: Parameters<typeof createBase>): Configuration {
  return withoutProviders(createBase(...args));
}

afterEach(() => {
  vi.unstubAllEnvs();
});

it('a plan cannot remove a cluster that another stack declares, at any path, until that is confirmed', async () => {
  const state = new GuardedState();
  expect(await state.apply(synthesise(['cache'], []))).toBe('');
  for (const wrapper of ['Default', 'messaging'])
    expect(await state.apply(synthesise([], ['cache'], wrapper))).toContain(
      'cdktf-brokers move base brokers',
    );
  state.folder.write(synthesise(['cache'], ['cache']));
  expect(state.folder.plan()).toBe('empty');
  vi.stubEnv('BROKERS_NEW', 'cache@today');
  expect(await state.apply(synthesise([], ['cache']))).toBe('');
});

it('a confirmation in the context counts only if it comes with the removal', async () => {
  const setEntries = (...entries: readonly string[]): void => {
    vi.stubEnv('CDKTF_CONTEXT_JSON', JSON.stringify({ 'cdktf-brokers:confirm': { base: { new: entries } } }));
  };
  const state = new GuardedState();
  setEntries('cache');
  expect(await state.apply(synthesise(['cache'], []))).toBe('');
  const [entry = ''] = /cache@\w+/.exec(await state.apply(synthesise([], ['cache']))) ?? [];
  expect(entry).not.toBe('');
  setEntries('cache', entry);
  expect(await state.apply(synthesise([], ['cache']))).toBe('');
  expect(state.folder.plan()).toBe('empty');
});

it('the state of release 0.4.0 is protected before its first deploy', async () => {
  const state = new GuardedState();
  const current = synthesise(['cache'], []);
  const resource = { terraform_data: { ...current.resource.terraform_data, [MOVE_GUARD]: undefined } };
  expect(await state.apply({ ...current, resource })).toBe('');
  expect(await state.apply(synthesise([], ['cache']))).toContain('which stack brokers declares');
});

it('other clusters of the app change no plan, and prevent no removal', async () => {
  const state = new GuardedState();
  state.folder.write(synthesise([], ['sessions']));
  expect(state.folder.plan()).toBe('empty');
  expect(await state.apply(synthesise(['cache'], []))).toBe('');
  state.folder.write(synthesise(['cache'], ['sessions']));
  expect(state.folder.plan()).toBe('empty');
  expect(await state.apply(synthesise([], ['sessions']))).toBe('');
});

it.each([
  [[], ['cache'], 'BROKERS_NEW=cache'],
  [['cache'], ['cache'], undefined],
  [[], ['sessions'], undefined],
])('the plan checks a local state, with %j here and %j elsewhere', (own, others, advice) => {
  const instances = [{ index_key: 'old/it (cache on old/servers)', attributes: {} }];
  const state = [{ mode: 'managed', type: 'terraform_data', name: 'clusterNames', instances }];
  const reason = findUnguardedLoss(createBase(own, others).toTerraform() as object, state);
  expect(/which stack brokers declares.* (\S+)@\w+$/.exec(reason ?? '')?.[1]).toBe(advice);
});
