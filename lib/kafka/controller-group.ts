import { Construct } from 'constructs';
import { HostGroup, HostGroupProps } from '../core/host-group';
import { GroupSpec } from '../core/model/host';
import { ISecret } from '../core/model/secret';
import { SCRIPTS_DIRECTORY } from '../core/model/service';
import { controllersOn, KafkaMember } from './members';
import { controllerService } from './servers';
import { KAFKA_KIND } from './services';
import { KafkaSettings } from './settings';

const MEMBERS = `${SCRIPTS_DIRECTORY}/kafka-members`;

/** Settings of a `ControllerGroup`. */
export interface ControllerGroupProps extends HostGroupProps {
  readonly settings: KafkaSettings;
  readonly innerPassword: ISecret;
  /** Their copies of the metadata serve a recovery. */
  readonly brokers: readonly KafkaMember[];
}

/** The dedicated controllers of a `KafkaCluster`. They are deployed and changed before its brokers. */
export class ControllerGroup extends HostGroup {
  public readonly members: readonly KafkaMember[];

  public constructor(
    scope: Construct,
    id: string,
    private readonly props: ControllerGroupProps,
  ) {
    super(scope, id, props);
    this.members = controllersOn(
      this.reserveHosts({ count: props.settings.controllers, kinds: [KAFKA_KIND] }),
    );
    this.place();
  }

  protected groupSpec(): GroupSpec {
    const { settings, innerPassword, brokers } = this.props;
    const servers = { settings, innerPassword, brokers, controllers: this.members };
    return {
      name: this.hostGroupName,
      hosts: this.members.map((member) => ({
        name: member.name,
        address: member.address,
        aliases: [],
        services: [controllerService(this, servers, member)],
      })),
      readyTimeoutSeconds: settings.readyTimeoutSeconds,
      joinedCommand: [MEMBERS, 'forget'],
      leaveCommand: [MEMBERS, 'leave'],
    };
  }
}
