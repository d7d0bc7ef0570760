import { ITerraformDependable } from 'cdktf';
import { Construct } from 'constructs';
import { ValidationError } from '../../core/model/errors';
import { HostAlias } from '../../core/model/hosts/host';
import { has, kindOf } from '../../core/model/options/option-kinds';
import { assertOptions, checkedProps } from '../../core/model/options/options';
import { assertOneOf } from '../../core/model/options/values';
import { guardStack } from '../../core/terraform/guards/guards';
import { appIdsOf, pathDigestOf } from '../../core/terraform/names/addresses';
import { assertIdentifiers } from '../../core/terraform/names/identifiers';
import { recordMachineAlarm } from '../../core/watching/machine-alarms';
import { IngressRegistry } from '../access/ingress-registry';
import { LoadBalancer } from '../load-balancer/load-balancer';
import { IServers } from '../load-balancer/load-balancer-listener';
import { NetworkLoadBalancer } from '../load-balancer/network-load-balancer';
import { OPTIONS } from '../options.generated';
import { applyOverrides } from '../overrides/apply-overrides';
import { assertOverrides } from '../overrides/override-checks';
import { Overrides } from '../overrides/overrides';
import {
  ALARM_RULE,
  AlarmRule,
  AlarmRuleProps,
  CLASSIC_SERVER_UNHEALTHY,
  MACHINE_DOWN,
  NETWORK_SERVER_UNHEALTHY,
} from './alarm-rule';
import { CloudMonitorContact, createContactGroup } from './contacts';

/** Settings of `CloudMonitorAlarms`. They need `contactGroups`, `contacts` or both. */
export interface CloudMonitorAlarmsProps {
  /** The machines of watched hosts, e.g. their `EcsPlatform`. @default only load balancers are watched */
  readonly servers?: IServers;
  /** Names of contact groups that exist in CloudMonitor. @default none */
  readonly contactGroups?: readonly string[];
  /**
   * Contacts to create, in a group of their own. Add new ones at the end.
   *
   * Until a contact has confirmed its address, it gets no alarms, and every plan shows a change.
   * @default none
   */
  readonly contacts?: readonly CloudMonitorContact[];
  /** Language of the messages to `contacts`: English or Chinese. @default 'en' */
  readonly language?: 'en' | 'zh';
  /** Name of the group of `contacts`, unique in the account. @default `<stack>-<construct path>` */
  readonly name?: string;
  /** Additional provider arguments for all alarms. @default none */
  readonly overrides?: Overrides<'alicloud_cloud_monitor_service_metric_alarm_rule'>;
}

/** A `Monitoring`, a cluster, an HAProxy pair, or a load balancer. */
export type CloudMonitorTarget =
  | { readonly nodes: readonly HostAlias[]; readonly ready: ITerraformDependable }
  | { readonly hosts: readonly HostAlias[]; readonly ready: ITerraformDependable }
  | LoadBalancer
  | NetworkLoadBalancer;

/**
 * Alarms of CloudMonitor for machines that are off, and for unhealthy servers of load balancers.
 * They depend on no host of yours, so they notice when the monitoring host dies.
 *
 * A machine's alarm fires when it has no `CPUUtilization` in `acs_ecs_dashboard`. A shared machine has one
 * alarm, under its own name. A load balancer's alarm fires when a server has been unhealthy for 15 minutes.
 * The alarms need no agent and do not detect a hanging service. A deploy that stops a machine may trigger
 * them.
 *
 * They are tested only against a simulator, so stop a machine once to test them.
 *
 * The load balancers' metrics are `UnhealthyServerCount` in `acs_slb_dashboard`, and
 * `ListenerUnhealthyServerCount` in `acs_nlb`.
 *
 * @example
 * const alarms = new CloudMonitorAlarms(stack, 'alarms', { servers: platform, contactGroups: ['ops'] });
 * alarms.watch(monitoring, orders, loadBalancer);
 */
export class CloudMonitorAlarms extends Construct {
  readonly #props: CloudMonitorAlarmsProps;
  readonly #contactGroups: readonly string[];
  readonly #watched = new Set<CloudMonitorTarget>();

  /** @throws ValidationError for bad input; each rule is named in the error */
  public constructor(scope: Construct, id: string, props: CloudMonitorAlarmsProps) {
    super(scope, id);
    guardStack(this);
    assertOptions(
      this,
      props,
      checkedProps(OPTIONS.CloudMonitorAlarmsProps, new.target === CloudMonitorAlarms),
    );
    const { contactGroups = [], contacts = [], language = 'en' } = props;
    assertOverrides(this, props.overrides, [ALARM_RULE]);
    assertOneOf(this, 'language', language, ['en', 'zh']);
    if (contactGroups.length + contacts.length === 0)
      throw new ValidationError(
        this,
        'alarms need at least one recipient, got none: set contactGroups or contacts',
      );
    for (const group of contactGroups) this.#assertGroupName(group);
    this.#props = props;
    const own = contacts.length === 0 ? [] : [createContactGroup(this, props.name, contacts, language)];
    this.#contactGroups = [...contactGroups, ...own];
  }

  /**
   * Adds an alarm for each machine and load balancer of `targets`. Does nothing for one that it has already.
   * @throws ValidationError for anything else, and for a host that is none of `servers`
   */
  public watch(...targets: readonly CloudMonitorTarget[]): void {
    for (const target of targets) {
      if (this.#watched.has(target)) continue;
      if (target instanceof LoadBalancer || target instanceof NetworkLoadBalancer) this.#addBalancer(target);
      else this.#addMachines(target);
      this.#watched.add(target);
    }
  }

  #addBalancer(balancer: LoadBalancer | NetworkLoadBalancer): void {
    // Load balancers of different scopes may have the same id.
    this.#add(`balancer-${pathDigestOf(balancer).slice(-8)}`, {
      name: `${appIdsOf(balancer)
        .join('/')
        .replace(/[^\w-]+/g, '-')}-has-unhealthy-servers`,
      condition: balancer instanceof LoadBalancer ? CLASSIC_SERVER_UNHEALTHY : NETWORK_SERVER_UNHEALTHY,
      instanceId: balancer.loadBalancerId,
      after: balancer.ready,
    });
  }

  #addMachines(group: Exclude<CloudMonitorTarget, LoadBalancer | NetworkLoadBalancer>): void {
    const given: unknown = group;
    if (!has(given, 'ready') || !(has(given, 'nodes') || has(given, 'hosts'))) {
      const got = Construct.isConstruct(given) ? given.node.path : kindOf(given);
      throw new ValidationError(
        this,
        `watch accepts clusters, HAProxy pairs and load balancers, got ${got}: leave it out`,
      );
    }
    const { servers } = this.#props;
    for (const { name, address } of 'nodes' in group ? group.nodes : group.hosts) {
      if (servers === undefined)
        throw new ValidationError(this, `watching ${name} needs its machine: set servers to its EcsPlatform`);
      const instanceId = servers.instanceId(name);
      recordMachineAlarm(servers, address);
      const machine = servers.machineName?.(name) ?? name;
      if (this.node.tryFindChild(`machine-${machine}`) !== undefined) continue;
      const rule = this.#add(`machine-${machine}`, {
        name: `${machine}-is-down`,
        condition: MACHINE_DOWN,
        instanceId,
      });
      // Like a firewall rule, the alarm is deleted only after the host has left the machine.
      IngressRegistry.of(this).add({ to: instanceId, parts: [rule] });
    }
  }

  #add(id: string, props: Omit<AlarmRuleProps, 'contactGroups'>): AlarmRule {
    const rule = new AlarmRule(this, id, { ...props, contactGroups: this.#contactGroups });
    applyOverrides(this.#props.overrides, [rule]);
    return rule;
  }

  /** The cloud expects all groups in one comma-separated string. */
  #assertGroupName(group: unknown): void {
    assertIdentifiers(this, { contactGroups: group });
    if (typeof group === 'string' && /^[^,]+$/.test(group)) return;
    const got = typeof group === 'string' ? `"${group}"` : kindOf(group);
    throw new ValidationError(
      this,
      `contactGroups must be names without a comma, got ${got}: write e.g. ['ops']`,
    );
  }
}
