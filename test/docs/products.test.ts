import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { agentServices } from '../docker/agent-view';
import { problemsOf } from './compiler';
import { synthesise } from './program';
import { codeOf, composingSnippet, ROOT } from './repository';

describe.each([
  { page: 'docs/rabbitmq.md', hosts: ['orders-1', 'orders-2', 'orders-3'], user: 'shop' },
  { page: 'docs/rocketmq.md', hosts: ['mq-1', 'mq-2', 'mq-3'], user: 'shop' },
  { page: 'docs/kafka.md', hosts: ['kafka-1', 'kafka-2', 'kafka-3'], user: 'shop' },
  { page: 'docs/zookeeper.md', hosts: ['zookeeper-1', 'zookeeper-2', 'zookeeper-3'], user: 'hbase' },
  { page: 'docs/valkey.md', hosts: ['proxy-1', 'proxy-2', 'valkey-1', 'valkey-2', 'valkey-3'], user: 'shop' },
])('the program of $page', ({ page, hosts, user }) => {
  const text = composingSnippet(page);

  it('stands before the first section', () => {
    const [opening = ''] = readFileSync(join(ROOT, page), 'utf8').split(/^## /m);
    expect(codeOf(opening).map((code) => code.text)).toContain(text);
  });

  it('compiles', () => {
    expect(problemsOf(text)).toEqual([]);
  });

  it("synthesises its hosts, and its user's login as a sensitive output", () => {
    const stack = synthesise(text);
    const names = new Set(agentServices(stack.resource).map(({ host }) => host.name));
    expect([...names].sort()).toEqual(hosts);
    expect(stack).toHaveProperty(['output', user, 'sensitive'], true);
  });
});
