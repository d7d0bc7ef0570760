import { App, TerraformStack, Testing } from 'cdktf';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as sources from '../../lib';
import * as environments from '../../lib/environments';
import { ProdStack } from '../../stacks/prod';
import { ShopStack } from '../../stacks/shop';
import { ROOT } from '../docs/repository';
import { FEWEST } from './fewest-settings';
import { all, synthesised } from './synthesised';

const { asksForMore, EnvironmentStack, parseSettings } = environments;

it('the files in stacks import only entries of the package, its peers and each other', () => {
  const { exports } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as { exports: object };
  const files = readdirSync(join(ROOT, 'stacks'));
  const allowed = [
    ...Object.keys(exports).map((entry) => join('cdktf-brokers', entry)),
    ...files.map((file) => `./${file.replace(/\.ts$/, '')}`),
    ...['cdktf', 'constructs'],
  ];
  const imports = files.flatMap((file) =>
    [
      ...readFileSync(join(ROOT, 'stacks', file), 'utf8').matchAll(
        /(?:from |import ?\(?|require\()'([^']+)'/g,
      ),
    ].map(([, name = '']) => ({ file, name })),
  );
  expect(imports).toContainEqual({ file: 'prod.ts', name: 'cdktf-brokers/alicloud' });
  expect(imports.filter(({ name }) => !allowed.includes(name) && !name.startsWith('node:'))).toEqual([]);
});

describe('the program of prod', () => {
  const EVERY = {
    cidr: '10.8.0.0/16',
    natGateway: true,
    tags: { team: 'shop' },
    deletionProtection: false,
    dataDiskGiB: 200,
    images: { rabbitmq: 'own:1', proxy: 'front:1' },
    hosts: 5,
    queues: ['orders'],
    operators: ['10.9.0.0/24'],
  };
  const textOf = (stack: TerraformStack): string => Testing.synth(stack, true);

  it.each([{ frontEnd: 'slb' }, { frontEnd: 'slb', ...EVERY }, { frontEnd: 'haproxy-keepalived', ...EVERY }])(
    'synthesises the bytes of the reader by itself: %j',
    (given) => {
      const settings = parseSettings('test', { ...FEWEST, ...given });
      const reader = vi.spyOn(environments, 'buildEnvironment');
      onTestFinished(() => {
        reader.mockRestore();
      });
      const own = new ProdStack(new App(), 'prod', settings);
      expect(textOf(own)).toBe(textOf(new EnvironmentStack(new App(), 'prod', settings)));
      expect(reader).not.toHaveBeenCalled();
      new ProdStack(new App(), 'prod', { ...settings, keyPair: 'ops' });
      expect(reader).toHaveBeenCalledOnce();
    },
  );

  it('asks for more only with a value that is not the default', () => {
    const known = Object.keys(FEWEST) as (keyof typeof FEWEST)[];
    const asks = (given: object) => asksForMore(parseSettings('test', { ...FEWEST, ...given }), known);
    expect([{}, { zoneSpread: 3, tags: {} }, { zoneSpread: 2 }, { keyPair: 'ops' }].map(asks)).toEqual([
      false,
      false,
      true,
      true,
    ]);
  });
});

it('the shop has three products in one network, made of the classes that the tests load', () => {
  const stack = new ShopStack(new App(), 'shop', { subnet: '172.29.14.0/24' });
  const groups = stack.node.children.filter((child) => child instanceof sources.ServerGroup);
  expect(groups.map(({ node }) => node.id)).toEqual(['rabbitmq', 'kafka', 'valkey']);
  const json = synthesised(stack);
  expect(all(json, 'docker_network')).toHaveLength(1);
  expect(Object.values(json.output).map(({ sensitive }) => sensitive)).toEqual([true, true, true]);
});
