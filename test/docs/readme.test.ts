import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import * as cdktf from 'cdktf';
import { parse } from 'yaml';
import { addEnvironment } from '../../lib/environments';
import { parseSettings } from '../../lib/environments/settings/settings';
import { EFFECTS } from '../../lib/rollout/delivery/effects';
import { ProdStack } from '../../stacks/prod';
import { agentServices } from '../docker/agent-view';
import { Triggers } from '../rollout/announced';
import { shownGroup } from '../rollout/requests';
import { problemsOf } from './compiler';
import { synthesise } from './program';
import { codeOf, sectionsOf, composingSnippet, ROOT } from './repository';
import { mergeIntoStarter, readYamlBlock } from './starter-file';

const blocksOf = (page: string): string[] =>
  codeOf(readFileSync(join(ROOT, page), 'utf8'))
    .filter(({ language }) => language !== '')
    .map((code) => code.text.replace(/ +# .*| --mirrors china|, mirrors: 'china'|^mirrors: china\n/gm, ''));

function readBlock(section: string, language: string): string {
  const block = codeOf(sectionsOf('README.md').get(section) ?? '').find((code) => code.language === language);
  if (block === undefined) throw new Error(`the README has no ${language} block under "${section}"`);
  return block.text;
}

describe("the README's environment", () => {
  const section = 'Deploy `prod`';

  it('synthesises three machines and their load balancer', () => {
    const settings = parseSettings('README.md', parse(readBlock(section, 'yaml')));
    const stack = addEnvironment(new cdktf.App(), { name: 'prod', source: 'README.md', settings });
    const { resource } = JSON.parse(cdktf.Testing.synth(stack, true)) as ReturnType<typeof synthesise>;
    expect(Object.keys(resource['alicloud_instance'] ?? {})).toHaveLength(3);
    expect(Object.keys(resource['alicloud_slb_load_balancer'] ?? {})).toHaveLength(1);
    expect(JSON.stringify(resource['terraform_data'])).toContain('3 hosts, RabbitMQ 4.3');
  });
});

it("the README's diff has the values that change, below their headings", () => {
  const text = composingSnippet();
  const changed = text.replace('order.*', 'order.#').replace('hosts: 3', 'hosts: 3, heartbeatSeconds: 30');
  const [before = {}, after = {}] = [text, changed].map((program): Partial<Triggers> =>
    shownGroup(synthesise(program).resource['terraform_data'], 'rabbitmq-1'),
  );
  const expected = Object.values(EFFECTS).flatMap((effect) => {
    const [from = {}, to = {}] = [before[effect], after[effect]];
    const names = Object.keys({ ...from, ...to }).filter((name) => !isDeepStrictEqual(from[name], to[name]));
    return names.length === 0 ? [] : [effect, ...names.sort()];
  });
  const keys = readBlock('Preview a change', 'text').matchAll(/^ +[~+-] "?(.*?)"? += /gm);
  expect([...keys].map(([, key]) => key)).toEqual(expected);
});

describe("the README's application", () => {
  const text = composingSnippet();

  it('compiles', () => {
    expect(problemsOf(text)).toEqual([]);
  });

  it('would not compile with a wrong property', () => {
    expect(problemsOf(text.replace('hosts: 3', 'hostz: 3')).join()).toContain("'hostz' does not exist");
  });

  it('synthesises the brokers, the proxies and what was added', () => {
    const services = agentServices(synthesise(text).resource);
    expect(services.map(({ host }) => host.name).sort()).toEqual([
      'front-1',
      'front-2',
      'rabbitmq-1',
      'rabbitmq-2',
      'rabbitmq-3',
    ]);
    const [first] = services.filter(({ host }) => host.name === 'rabbitmq-1');
    expect(JSON.stringify(first?.delivered)).toContain('order.*');
  });

  it('is reached on the loopback, as macOS and Windows need', () => {
    expect(JSON.stringify(synthesise(text).resource)).toContain('"127.0.0.1:5672"');
  });

  it('is in the Chinese README too, with the same commands', () => {
    expect(blocksOf('README.zh-CN.md')).toEqual(blocksOf('README.md'));
    expect(problemsOf(composingSnippet('README.zh-CN.md'))).toEqual([]);
  });

  it('is for the packed file of this version', () => {
    const { version } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as { version: string };
    for (const page of ['README.md', 'README.zh-CN.md'])
      expect(readFileSync(join(ROOT, page), 'utf8')).toContain(`cdktf-brokers-${version}.tgz`);
  });
});

it("the application of the servers' page compiles, and puts three groups on a machine", () => {
  const text = composingSnippet('docs/servers.md');
  expect(problemsOf(text)).toEqual([]);
  expect(JSON.stringify(synthesise(text).resource)).toMatch(
    /"10.0.0.11":[^}]*cache-1[^}]*front-1.proxy[^}]* 6671 [^}]*orders-1/,
  );
});

describe("the application of Alibaba Cloud's page", () => {
  const text = composingSnippet('docs/alicloud.md');

  it('compiles', () => {
    expect(problemsOf(text)).toEqual([]);
  });

  it('synthesises machines and their load balancer', () => {
    const { resource } = synthesise(text);
    expect(Object.keys(resource['alicloud_instance'] ?? {})).toHaveLength(3);
    expect(Object.keys(resource['alicloud_slb_load_balancer'] ?? {})).toHaveLength(1);
  });

  it('names the machine image of prod', () => {
    const { image, os } = parse(readFileSync(join(ROOT, 'environments', 'prod.yaml'), 'utf8')) as Record<
      string,
      string
    >;
    expect(text).toContain(`MachineImage.of('${image}', '${os}')`);
  });
});

it('the example of an existing VPC puts the hosts into its vSwitches', () => {
  const settings = mergeIntoStarter(readYamlBlock('docs/network.md', 'An existing VPC'));
  const stack = new ProdStack(new cdktf.App(), 'prod', parseSettings('test', settings));
  expect(cdktf.Testing.synth(stack, true)).toContain('10.20.3.13');
});
