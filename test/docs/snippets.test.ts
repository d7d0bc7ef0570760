import { problemsOf } from './compiler';
import { codeOf, isApplication, pages } from './repository';

/** What the code of the pages takes for granted. */
const GIVEN = `
import { readFileSync } from 'node:fs';
import { TerraformOutput, TerraformStack } from 'cdktf';
import { CommunityPlugin } from 'cdktf-brokers';
import { Construct } from 'constructs';
import { Definitions, KafkaCluster, ValkeyReplication, ValkeyVersion, ZooKeeperEnsemble, ZooKeeperVersion } from 'cdktf-brokers';
import * as brokers from 'cdktf-brokers';
import * as alicloud from 'cdktf-brokers/alicloud';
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
/** Whole applications have tests of their own, and the checker is no part of the library. */
const code = pages()
  .filter(({ path }) => path.startsWith('docs/') && path !== 'docs/contributing/testing.md')
  .flatMap(({ text }) => codeOf(text).filter((code) => code.language === 'ts' && !isApplication(code)))
  .map(({ text }) => `{\n${text}}\n`);

it('the code of the pages compiles', () => {
  expect(code.length).toBeGreaterThan(10);
  expect(problemsOf(GIVEN + code.join(''))).toEqual([]);
});
