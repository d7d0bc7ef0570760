import { App, TerraformStack } from 'cdktf';
import { readFileSync } from 'node:fs';
import { DockerPlatform, KafkaTopicOptions, Secret } from '../../../lib';
import { QuickMonitoring } from './contract';
import { FrugalKafka } from './frugal-java';
import { addOutputs, Place } from './stack';

/** The name that clients of the target use. Its certificate has no other. */
export const FORWARDED_NAME = 'kafka.example.test';

/** Settings of the app `moved-kafka`: a source of one host, and a target of three. */
export interface MovedSettings extends Place {
  /** The target's CA, and the files of its certificate and key. */
  readonly tls: { readonly authority: string; readonly certificate: string; readonly key: string };
  /** The topics that the target declares. */
  readonly topics: Readonly<Record<string, KafkaTopicOptions>>;
  /** The topics of the mirror. @default there is no mirror */
  readonly mirrored?: readonly string[] | undefined;
  /** That of the mirror. @default 300 */
  readonly readyTimeoutSeconds?: number | undefined;
}

export function declare(app: App, given: MovedSettings): void {
  const { prefix, subnet, tls, topics, mirrored, readyTimeoutSeconds = 300 } = given;
  const stack = new TerraformStack(app, 'local');
  const platform = new DockerPlatform(stack, 'docker', {
    subnet,
    networkName: `${prefix}-network`,
    removalPolicy: 'delete',
  });
  const settings = {
    'offsets.topic.num.partitions': 3,
    'transaction.state.log.num.partitions': 2,
    'log.retention.check.interval.ms': 10_000,
  };
  const near = new FrugalKafka(stack, 'source', {
    platform,
    name: `${prefix}-near`,
    hosts: 1,
    settings: { ...settings, 'log.retention.hours': 720 },
  });
  const far = new FrugalKafka(stack, 'target', {
    platform,
    name: `${prefix}-far`,
    settings,
    tls: { ...tls, certificate: readFileSync(tls.certificate, 'utf8'), key: Secret.fromFile(tls.key) },
  });
  far.sendClientsTo(FORWARDED_NAME);
  for (const [name, options] of Object.entries(topics)) far.addTopic(name, options);
  const monitoring = new QuickMonitoring(stack, 'monitoring', { platform, name: `${prefix}-monitoring` });
  const mirror = mirrored && far.addMirror('near', { from: near, topics: mirrored, readyTimeoutSeconds });
  // The brokers' metrics would only cost CPU time.
  if (mirror) monitoring.watch(mirror);
  const logins = Object.entries({ near, far }).map(([id, cluster]) => [
    id,
    {
      servers: cluster.bootstrapServers,
      user: 'administrator',
      password: cluster.administratorPassword.value,
    },
  ]);
  addOutputs(stack, {
    ...(Object.fromEntries(logins) as object),
    dashboard_url: monitoring.dashboardUrl,
    monitoring_password: monitoring.administratorPassword.value,
  });
}
