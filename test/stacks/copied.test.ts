import { App, TerraformStack, Testing } from 'cdktf';
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { EnvironmentStack } from '../../lib/environments';
import * as extend from '../../lib/extend';
import type { localImages } from '../../stacks/images';
import { LocalStack } from '../../stacks/local';
import { ProdStack } from '../../stacks/prod';
import { ShopStack } from '../../stacks/shop';
import { ROOT } from '../docs/repository';
import { EVERY_KIND } from './every-kind';
import { all, synthesised } from './synthesised';

it('the files in stacks import only entries of the package, its peers and each other', () => {
  const { exports } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as { exports: object };
  const files = readdirSync(join(ROOT, 'stacks'), { encoding: 'utf8', recursive: true }).filter((file) =>
    file.endsWith('.ts'),
  );
  const allowed = [
    ...Object.keys(exports).map((entry) => join('cdktf-brokers', entry)),
    'cdktf',
    'constructs',
  ];
  const imports = files.flatMap((file) =>
    [
      ...readFileSync(join(ROOT, 'stacks', file), 'utf8').matchAll(
        /(?:from |import ?\(?|require\()'([^']+)'/g,
      ),
    ].map(([, name = '']) => ({ file, name })),
  );
  expect(imports).toContainEqual({ file: 'prod.ts', name: 'cdktf-brokers/alicloud' });
  const others = imports.filter(({ file, name }) =>
    name.startsWith('.')
      ? !files.includes(join(dirname(file), `${name}.ts`))
      : !allowed.includes(name) && !name.startsWith('node:'),
  );
  expect(others).toEqual([]);
});

it('a copy of stacks/images.ts needs no other file of the checkout, and selects the images of the package', async () => {
  const project = mkdtempSync(join(tmpdir(), 'brokers-copied-'));
  onTestFinished(() => {
    rmSync(project, { recursive: true });
  });
  cpSync(join(ROOT, 'stacks', 'images.ts'), join(project, 'stacks', 'images.ts'));
  writeFileSync(join(project, 'package.json'), '{}');
  const copy = (await import(join(project, 'stacks', 'images.ts'))) as { localImages: typeof localImages };
  const stack = new LocalStack(new App(), 'local', { images: copy.localImages() });
  expect(Testing.synth(stack, true)).toMatch(/cdktf-brokers\/rabbitmq:4\.3-[\da-f]{12}/);
});

describe('the program of prod', () => {
  const textOf = (stack: TerraformStack): string => Testing.synth(stack, true);

  it.each(Object.entries(EVERY_KIND))('synthesises the bytes of the package for %s', (_, settings) => {
    expect(textOf(new ProdStack(new App(), 'prod', settings))).toBe(
      textOf(new EnvironmentStack(new App(), 'prod', settings)),
    );
  });

  it("applies a user's changes to every kind of environment", async () => {
    const copy = join(mkdtempSync(join(tmpdir(), 'brokers-edited-')), 'prod.ts');
    onTestFinished(() => {
      rmSync(dirname(copy), { recursive: true });
    });
    const edited = readFileSync(join(ROOT, 'stacks', 'prod.ts'), 'utf8')
      .replace('// Add your own resources here.', "new Construct(this, 'own');")
      .replaceAll(/'(ecs|Servers)'/g, "'own-$1'")
      .replaceAll('(scope, id, props),', '(scope, `own-${id}`, props),');
    writeFileSync(copy, edited);
    symlinkSync(join(ROOT, 'node_modules'), join(dirname(copy), 'node_modules'));
    const { ProdStack: Edited } = (await import(copy)) as { ProdStack: typeof ProdStack };
    for (const [kind, settings] of Object.entries(EVERY_KIND)) {
      const ids = new Edited(new App(), 'prod', settings).node.findAll().map(({ node }) => node.id);
      const own = [
        'own',
        /^own-(ecs|Servers)$/,
        /^own-(load-balancer|proxy)$/,
        /^own-(rabbitmq|valkey|orders|near)$/,
      ];
      expect(
        own.filter((id) => !ids.some((each) => each.match(id)?.[0] === each)),
        kind,
      ).toEqual([]);
    }
  });
});

it('the shop has three products in one network, made of the classes that the tests load', () => {
  const stack = new ShopStack(new App(), 'shop', { subnet: '172.29.14.0/24' });
  const groups = stack.node.children.filter((child) => child instanceof extend.ServerGroup);
  expect(groups.map(({ node }) => node.id)).toEqual(['rabbitmq', 'kafka', 'valkey']);
  const json = synthesised(stack);
  expect(all(json, 'docker_network')).toHaveLength(1);
  const outputs = Object.values(json.output).filter(({ value }) => value !== '${null}');
  expect(outputs.map(({ sensitive }) => sensitive)).toEqual([true, true, true]);
});
