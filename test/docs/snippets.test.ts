import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { KAFKA_STARTER } from '../../lib/kafka/starter';
import { agentServices } from '../docker/agent-view';
import { problemsOf } from './compiler';
import { synthesise } from './program';
import { codeOf, composingSnippet, isApplication, pages, ROOT } from './repository';

/** The declarations that the code snippets in the pages assume. */
const GIVEN = `
import { readFileSync } from 'node:fs';
import { App, TerraformOutput, TerraformStack } from 'cdktf';
import { CommunityPlugin } from 'cdktf-brokers';
import { Construct } from 'constructs';
import { Definitions, KafkaCluster, ValkeyReplication, ValkeyVersion, ZooKeeperEnsemble, ZooKeeperVersion } from 'cdktf-brokers';
import * as brokers from 'cdktf-brokers';
import * as alicloud from 'cdktf-brokers/alicloud';
import * as extend from 'cdktf-brokers/extend';
import {
  HaproxyListener, HaproxyPair, IPlatform, LinkEndpoint, mirroredQueues, RabbitMqCluster, RabbitMqVersion, RocketMqCluster, Secret,
  Warren, GroupSpec, HostAlias, HostGroup, HostGroupProps, ServiceSpec,
} from 'cdktf-brokers';
declare const stack: TerraformStack;
declare const platform: IPlatform;
declare const docker: import('cdktf-brokers').DockerPlatform;
declare const network: alicloud.INetwork;
declare function natsService(): ServiceSpec;
declare const password: Secret;
declare const cluster: RabbitMqCluster, near: RabbitMqCluster, far: RabbitMqCluster, north: RabbitMqCluster, south: RabbitMqCluster;
`;
/** Complete applications have their own tests, and the checker is not part of the library. */
const code = pages()
  .filter(({ path }) => path.startsWith('docs/') && path !== 'docs/contributing/checker.md')
  .flatMap(({ path, text }) => text.split(/^## /m).map((section) => ({ path, section })))
  .flatMap(({ path, section }) => {
    // Kafka's recipes continue the program of `init kafka`.
    const start = path === 'docs/applications.md' && section.startsWith('Kafka\n') ? KAFKA_STARTER.lines : [];
    return codeOf(section)
      .filter((code) => code.language === 'ts' && !isApplication(code))
      .map(({ text }) => `{\n${[...start, text].join('\n')}}\n`);
  });

it('the code of the pages compiles', () => {
  expect(code.length).toBeGreaterThan(10);
  expect(problemsOf(GIVEN + code.join(''))).toEqual([]);
});

describe.each([
  { page: 'docs/rabbitmq.md', hosts: ['orders-1', 'orders-2', 'orders-3'], user: 'shop' },
  { page: 'docs/rocketmq.md', hosts: ['mq-1', 'mq-2', 'mq-3'], user: 'shop' },
  { page: 'docs/kafka.md', hosts: ['kafka-1', 'kafka-2', 'kafka-3'], user: 'shop' },
  { page: 'docs/zookeeper.md', hosts: ['zookeeper-1', 'zookeeper-2', 'zookeeper-3'], user: 'hbase' },
  { page: 'docs/valkey.md', hosts: ['proxy-1', 'proxy-2', 'valkey-1', 'valkey-2', 'valkey-3'], user: 'shop' },
])('the program of $page', ({ page, hosts, user }) => {
  const text = composingSnippet(page);

  it('comes before the first section', () => {
    const [opening = ''] = readFileSync(join(ROOT, page), 'utf8').split(/^## /m);
    expect(codeOf(opening).map((code) => code.text)).toContain(text);
  });

  it('compiles', () => {
    expect(problemsOf(text)).toEqual([]);
  });

  it("synthesises its hosts, and its user's credentials as a sensitive output", () => {
    const stack = synthesise(text);
    const names = new Set(agentServices(stack.resource).map(({ host }) => host.name));
    expect([...names].sort()).toEqual(hosts);
    expect(stack).toHaveProperty(['output', user, 'sensitive'], true);
  });
});
