import { TerraformStack } from 'cdktf';
import { Images } from '../../lib/core/images';
import { GroupSpec, hostNamed, HostSpec, serviceNamed } from '../../lib/core/model/hosts/host';
import { ServiceSpec } from '../../lib/core/model/hosts/service';
import { IPlacedGroup } from '../../lib/core/platform';
import { DockerPlatform } from '../../lib/docker/docker-platform';
import { KafkaCluster } from '../../lib/kafka/cluster';
import { KafkaClusterProps } from '../../lib/kafka/cluster-props';
import { stack } from '../docker/fixture';

/** Records the group specs that constructs place. */
class KeepingPlatform extends DockerPlatform {
  public readonly specs: (() => GroupSpec)[] = [];

  /** Hosts are spread over this many zones. */
  public zones = 1;

  public zoneOf(address: string): string | undefined {
    return this.zones === 1 ? undefined : `zone-${Number(address.split('.')[3]) % this.zones}`;
  }

  public override place(...args: Parameters<DockerPlatform['place']>): IPlacedGroup {
    this.specs.push(args[0]);
    return super.place(...args);
  }
}

/** A cluster, with accessors for what it places on the platform. */
export interface Made {
  readonly scope: TerraformStack;
  readonly platform: DockerPlatform;
  readonly cluster: KafkaCluster;
  readonly hosts: () => readonly HostSpec[];
  readonly service: (host: string, name: string) => ServiceSpec;
  readonly file: (host: string, service: string, path: string) => string;
  /** Lines of a `server.properties`, by default that of the first broker. */
  readonly lines: (host?: string, service?: string) => string[];
  readonly declared: () => unknown;
  readonly warnings: () => readonly unknown[];
}

/** Creates the cluster `kafka` on Docker. */
export function made(props: Partial<KafkaClusterProps> = {}, zones = 1): Made {
  const scope = stack();
  const images = Images.onEngine({ kafka: 'kafka:test', proxy: 'proxy:test', exporter: 'exporter:test' });
  const platform = new KeepingPlatform(scope, 'docker', { subnet: '172.29.0.0/24', images });
  platform.zones = zones;
  const cluster = new KafkaCluster(scope, 'kafka', { platform, ...props });
  const groups = () => platform.specs.map((spec) => spec());
  const hosts = () => groups().flatMap((group) => group.hosts);
  const service = (host: string, name: string) =>
    serviceNamed(hostNamed({ name: 'kafka', readyTimeoutSeconds: 1, hosts: hosts() }, host), name);
  const file = (host: string, name: string, path: string): string =>
    service(host, name).files.find((each) => each.path === `/etc/kafka/${path}`)?.text ?? '';
  return {
    scope,
    platform,
    cluster,
    hosts,
    service,
    file,
    lines: (host = 'kafka-1', name = 'broker') => file(host, name, 'server.properties').split('\n'),
    declared: () => JSON.parse(file('kafka-1', 'broker', 'declared.json')) as unknown,
    warnings: () => cluster.node.metadata.map(({ data }): unknown => data),
  };
}
