import { Construct } from 'constructs';
import { HostGroup, HostGroupProps } from '../core/host-group';
import { GroupSpec } from '../core/model/hosts/host';
import { ProductMetrics } from '../core/model/product/metrics';
import { NO_CLIENTS } from '../core/operator-spec';
import { describeRecovery, NODE } from './commands';
import { KafkaDeclarations } from './declarations/declarations';
import { controllersOn, KafkaMember } from './members';
import { endpointsOf } from './metrics/jmx-exporter';
import { KAFKA } from './product';
import { controllerService } from './servers';
import { CHECK_TOPICS, withTopicCheck } from './services';
import { KafkaSettings } from './settings';

/** Holds what dedicated controllers know of their cluster. */
export interface ControlledCluster {
  /** Name of the group of the brokers. */
  readonly cluster: string;
  readonly settings: KafkaSettings;
  /** Their replicas of the metadata are used in a recovery. */
  readonly brokers: readonly KafkaMember[];
  /** Controllers restart first, so they check the topics too. */
  readonly declared: KafkaDeclarations;
}

/** The dedicated controllers of a `KafkaCluster`. They are deployed and changed before its brokers. */
export class ControllerGroup extends HostGroup {
  public readonly members: readonly KafkaMember[];

  public constructor(
    scope: Construct,
    id: string,
    private readonly props: HostGroupProps & ControlledCluster,
  ) {
    super(scope, id, props);
    this.members = controllersOn(
      this.reserveHosts({ count: props.settings.controllers, kinds: [KAFKA.kind] }),
    );
    this.place();
  }

  protected override specInputs(): unknown {
    return this.props.declared.topicCount;
  }

  /** The group of the brokers declares the alerts and panels of both. */
  protected override productMetrics(): ProductMetrics {
    const endpoints = endpointsOf('controller', this.members);
    return { ...super.productMetrics(), cluster: this.props.cluster, endpoints };
  }

  protected groupSpec(): GroupSpec {
    const { settings, brokers } = this.props;
    const servers = { settings, brokers, controllers: this.members, isWatched: this.hasWatcher };
    const topicsJson = this.props.declared.renderTopics();
    return {
      name: this.hostGroupName,
      hosts: this.members.map((member) => ({
        name: member.name,
        address: member.address,
        aliases: [],
        services: [withTopicCheck(controllerService(this, servers, member), topicsJson)],
      })),
      readyTimeoutSeconds: settings.readyTimeoutSeconds,
      waitsForProgress: settings.waitsForProgress === true,
      checkCommand: CHECK_TOPICS,
      joinedCommand: [NODE, 'controllers-joined'],
      leaveCommand: [NODE, 'controllers-leave'],
      operator: () => ({ ...NO_CLIENTS, recover: describeRecovery() }),
    };
  }
}
