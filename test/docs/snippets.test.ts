// Compiles and synthesises every TypeScript block of the manual.
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { agentServices } from '../docker/agent-view';
import { problemsOf } from './compiler';
import { listExamples } from './examples';
import { synthesise } from './program';
import { codeOf, composingSnippet, pages, ROOT } from './repository';
import { mergeIntoStarter, readYamlBlock } from './starter-file';

const MANUAL = pages().filter(({ path }) => path.startsWith('docs/') && !path.startsWith('docs/zh-CN/'));
const EXAMPLES = MANUAL.flatMap(listExamples);
const project = mkdtempSync(join(tmpdir(), 'examples-'));

/** Points the names of files in an example to those of the temporary project. */
const withFiles = (text: string): string =>
  text.replace(/'(definitions\.json|environments)'/g, (_, name: string) =>
    JSON.stringify(join(project, name)),
  );

beforeAll(() => {
  const environment = mergeIntoStarter(readYamlBlock('docs/environments.md', 'Several clusters'));
  const users = [{ name: 'guest', password_hash: '', tags: [] }];
  const queues = [{ vhost: '/', name: 'invoices', durable: true, auto_delete: false, arguments: {} }];
  mkdirSync(join(project, 'environments'));
  writeFileSync(join(project, 'environments/prod.yaml'), stringify(environment));
  writeFileSync(join(project, 'definitions.json'), JSON.stringify({ users, queues }));
});

afterAll(() => {
  rmSync(project, { recursive: true });
});

it('every block is part of a program', () => {
  const blocks = MANUAL.flatMap(({ text }) =>
    codeOf(text).filter(({ language }) => /^(?:ts|typescript)$/.test(language)),
  );
  const isInProgram = (block: string): boolean =>
    EXAMPLES.some(({ text }) => block.split('\n').every((line) => text.includes(line)));
  expect(blocks.length).toBeGreaterThan(30);
  expect(blocks.filter(({ text }) => !isInProgram(text))).toEqual([]);
});

describe.each(EXAMPLES)('the program of $path', ({ text }) => {
  it('compiles', () => {
    expect(problemsOf(text)).toEqual([]);
  });

  it('synthesises', () => {
    expect(synthesise(withFiles(text)).resource).toHaveProperty('terraform_data');
  });
});

it('a block that compiles but is rejected at synth is noticed', () => {
  const [example] = listExamples({ path: 'page.md', text: "```ts\ncluster.addQueue('orders');\n```\n" });
  expect(() => synthesise(example?.text ?? '')).toThrow('orders');
});

describe.each([
  { page: 'docs/rabbitmq.md', hosts: ['rabbitmq-1', 'rabbitmq-2', 'rabbitmq-3'], user: 'shop' },
  { page: 'docs/rocketmq.md', hosts: ['mq-1', 'mq-2', 'mq-3'], user: 'shop' },
  { page: 'docs/kafka.md', hosts: ['kafka-1', 'kafka-2', 'kafka-3'], user: 'shop' },
  { page: 'docs/zookeeper.md', hosts: ['zookeeper-1', 'zookeeper-2', 'zookeeper-3'], user: 'hbase' },
  { page: 'docs/valkey.md', hosts: ['proxy-1', 'proxy-2', 'valkey-1', 'valkey-2', 'valkey-3'], user: 'shop' },
])('the first program of $page', ({ page, hosts, user }) => {
  const text = composingSnippet(page);

  it('comes before the first section', () => {
    const [opening = ''] = readFileSync(join(ROOT, page), 'utf8').split(/^## /m);
    expect(codeOf(opening).map((code) => code.text)).toContain(text);
  });

  it("synthesises its hosts, and its user's credentials as a sensitive output", () => {
    const stack = synthesise(text);
    const names = new Set(agentServices(stack.resource).map(({ host }) => host.name));
    expect([...names].sort()).toEqual(hosts);
    expect(stack).toHaveProperty(['output', user, 'sensitive'], true);
  });
});
