import { App } from 'cdktf';
import { parse } from 'yaml';
import { DeploySummary } from '../../../lib';
import { ENVIRONMENT_PROGRAM, renderEnvironment } from '../../../lib/command/init/environment-starter';
import { STARTERS } from '../../../lib/command/init/product-starters';
import { EnvironmentStack, parseSettings } from '../../../lib/environments';
import { problemsOf } from '../../docs/compiler';
import { PROD_TEXT } from '../../stacks/prod-file';
import { Synthesised, synthesised } from '../../stacks/synthesised';

const MACHINES = ['ops@10.0.0.11', { login: 'true', address: '10.0.0.12' }, 'ops@10.0.0.13:2222'];
const FILES = Object.entries(STARTERS).flatMap(([kind, starter]) =>
  (['alicloud', 'ssh'] as const).map((platform) => ({
    kind,
    platform,
    text: renderEnvironment(
      kind,
      starter,
      { platform, machines: MACHINES, isInChina: false },
      '../environment.schema.json',
    ),
  })),
);

function build(text: string): Synthesised {
  const stack = new EnvironmentStack(new App(), 'prod', parseSettings('prod.yaml', parse(text)));
  new DeploySummary(stack, 'Summary');
  return synthesised(stack);
}

it('the program of init --yaml compiles', () => {
  expect(problemsOf(ENVIRONMENT_PROGRAM)).toEqual([]);
});

it("the checkout's environments/prod.yaml is what init rabbitmq --yaml writes", () => {
  const { text = '' } =
    FILES.find(({ kind, platform }) => kind === 'rabbitmq' && platform === 'alicloud') ?? {};
  expect(PROD_TEXT).toBe(text);
});

describe.each(FILES)('the environment of init $kind --yaml on $platform', ({ kind, platform, text }) => {
  it('has three hosts and the user app, and gets no warning about its cluster', () => {
    const { resource, output } = build(text);
    const [, next, notices] = Object.entries(output).flatMap(([name, { value }]) =>
      name.startsWith('Summary') ? [value] : [],
    );
    expect(JSON.stringify(resource)).toContain(`prod-${kind}-3`);
    const connect = `npx cdktf-brokers connect prod-${kind}`;
    // The pair on servers also forwards the management page.
    const hasPage = kind === 'rabbitmq' && platform === 'ssh';
    expect(next).toBe(
      hasPage ? `\n  ${connect} --user app --tls\n  ${connect} --page` : `${connect} --user app --tls`,
    );
    expect(notices).toMatch(platform === 'ssh' ? /from 10.0.0.0\/24: \d/ : /^none$/);
    expect(notices).not.toContain(`prod/${kind}:`);
    // A new account has no quota for a HaVip.
    expect(resource).not.toHaveProperty('alicloud_vpc_ha_vip');
  });

  it('synthesises with all commented keys', () => {
    expect(build(text.replace(/# (?=\w+: )/g, '')).output).toHaveProperty('monitoring_url');
  });
});

it.each(FILES.filter(({ kind }) => kind === 'valkey'))(
  'init --yaml gives Valkey on $platform a failover timeout of 5 s',
  ({ text }) => {
    expect(JSON.stringify(build(text))).toMatch(/down-after-milliseconds\S+ 5000/);
  },
);
