import { KafkaCluster, RocketMqCluster, ZooKeeperEnsemble } from '../../../lib';
import { GroupSpec } from '../../../lib/core/model/host';
import { isAdded } from '../../../lib/core/model/sidecar';
import { ServiceSpec } from '../../../lib/core/model/service';
import { FRUGAL_JAVA_OPTIONS } from '../support/frugal-java-options';

/** Lets the kernel wake a sleeping thread 10 ms late. Threads of RocketMQ poll every millisecond. */
const SLACK = ['/bin/sh', '-c', 'echo 10000000 >/proc/self/timerslack_ns; exec "$@"', 'sh'];

/** Gives the servers of a group a Java that compiles and polls less, on the package's own image. */
export function frugalJava(group: GroupSpec): GroupSpec {
  return { ...group, hosts: group.hosts.map((host) => ({ ...host, services: host.services.map(frugal) })) };
}

function frugal(service: ServiceSpec): ServiceSpec {
  if (isAdded(service.name)) return service;
  const environment = { ...service.environment, JAVA_TOOL_OPTIONS: FRUGAL_JAVA_OPTIONS };
  return { ...service, command: [...SLACK, ...service.command], environment };
}

export class FrugalKafka extends KafkaCluster {
  protected override groupSpec(): GroupSpec {
    return frugalJava(super.groupSpec());
  }
}

export class FrugalRocketMq extends RocketMqCluster {
  protected override groupSpec(): GroupSpec {
    return frugalJava(super.groupSpec());
  }
}

export class FrugalZooKeeper extends ZooKeeperEnsemble {
  protected override groupSpec(): GroupSpec {
    return frugalJava(super.groupSpec());
  }
}
