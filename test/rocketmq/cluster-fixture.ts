import { TerraformStack } from 'cdktf';
import { Images } from '../../lib/core/images';
import { DockerPlatform } from '../../lib/docker/docker-platform';
import { RocketMqCluster } from '../../lib/rocketmq/cluster';
import { RocketMqClusterProps } from '../../lib/rocketmq/cluster-props';
import { agentService } from '../docker/agent-view';
import { resourcesOf, stack } from '../docker/fixture';

/** Creates the cluster `mq` on Docker. */
export function clusterOf(props: Partial<RocketMqClusterProps> = {}, scope = stack()): RocketMqCluster {
  const images = Images.onEngine({
    rocketmq: 'rocketmq:test',
    exporter: 'exporter:test',
    proxy: 'proxy:test',
  });
  const platform = new DockerPlatform(scope, 'docker', { subnet: '172.29.0.0/24', images });
  return new RocketMqCluster(scope, 'mq', { platform, ...props });
}

/** Synthesises the stack of `cluster`, and returns a file of a service on its first host. */
export function deliveredTo(cluster: RocketMqCluster, service: string, path: string): string | undefined {
  const { delivered } = agentService(resourcesOf(TerraformStack.of(cluster)), 'mq-1', service);
  return delivered[`/etc/brokers/delivered${path}`];
}

/** Returns one of RocketMQ's own files. */
export function fileOf(cluster: RocketMqCluster, service: string, name: string): string | undefined {
  return deliveredTo(cluster, service, `/etc/rocketmq/${name}`);
}

/** Lists the lines of the first broker's configuration. */
export function brokerLines(cluster: RocketMqCluster): readonly string[] | undefined {
  return fileOf(cluster, 'broker-a', 'broker.conf')?.split('\n');
}

/** Returns the configuration of the first proxy. */
export function proxySettings(cluster: RocketMqCluster): unknown {
  return JSON.parse(fileOf(cluster, 'proxy', 'proxy.json') ?? '');
}

export function warningsOf(cluster: RocketMqCluster): readonly unknown[] {
  return cluster.node.metadata.map(({ data }): unknown => data);
}
