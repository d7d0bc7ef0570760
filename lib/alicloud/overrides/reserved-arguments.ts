/** The fix for each argument that no override may set. A key may hold several names, separated by spaces. */
type Fixes = Readonly<Record<string, string>>;

const LEAVE_OUT_HINT = 'leave it out, since the library depends on it';
const NAME = 'use the option name';
const NETWORK = 'use the option network';
const PROTECTION = 'use the option deletionProtection';
const HEALTH_CHECK = "use the listener's option healthCheck";
const TCP_ONLY = 'leave it out, since the listener passes TCP through';
const NO_PROXY_PROTOCOL = 'leave it out, since the brokers would close every connection';
const ALLOW_FROM = 'use the option allowFrom';
const SERVERS = "use the option servers, and the listener's targetPort";
const DISK_OUTLIVES = 'leave it out, since a data disk must outlive its machine';

const RESERVED_IN_ALL_RESOURCES: Fixes = { 'id dry_run': LEAVE_OUT_HINT, tags: 'use the option tags' };

const RESERVED_ARGUMENTS: Readonly<Record<string, Fixes>> = {
  alicloud_instance: {
    'instance_name host_name': 'use the option name of the cluster or pair',
    instance_type: 'use the option instanceType',
    image_id: 'use the option machineImage',
    'vpc_id vswitch_id availability_zone': 'use the options network and zoneSpread',
    private_ip: 'use the option addresses of the cluster or pair',
    security_groups: 'use the option securityGroups',
    deployment_set_id: 'use the option deploymentSet',
    http_tokens: 'use the option httpTokens',
    'system_disk_category system_disk_size system_disk_encrypted system_disk_kms_key_id system_disk_performance_level':
      'use the option systemDisk',
    data_disks: 'use the option dataDisk',
    include_data_disks: DISK_OUTLIVES,
    deletion_protection: PROTECTION,
    key_name: 'use the option keyPair',
    'password kms_encrypted_password kms_encryption_context': 'use the option password',
    auto_release_time: 'leave it out, since the cloud would delete all machines at once',
    'user_data status http_endpoint network_interfaces network_interface_id': LEAVE_OUT_HINT,
    'launch_template_id launch_template_name launch_template_version': LEAVE_OUT_HINT,
  },
  alicloud_ecs_disk: {
    'category size encrypted kms_key_id performance_level': 'use the option dataDisk',
    zone_id: 'use the options network and zoneSpread',
    'delete_with_instance payment_type instance_id': DISK_OUTLIVES,
    'disk_name type': LEAVE_OUT_HINT,
  },
  alicloud_ecs_disk_attachment: {
    delete_with_instance: DISK_OUTLIVES,
    'disk_id instance_id bootable key_pair_name password': LEAVE_OUT_HINT,
  },
  alicloud_ecs_ram_role_attachment: { ram_role_name: 'use the option ramRole', instance_id: LEAVE_OUT_HINT },
  alicloud_ecs_deployment_set: { strategy: 'use the option deploymentSet' },
  alicloud_ecs_auto_snapshot_policy: { 'time_points retention_days': 'use the option snapshots' },
  alicloud_oss_bucket: { bucket: 'use the option imageBucket' },
  alicloud_ram_role: { role_name: 'use the option ramRole' },
  alicloud_vpc: { vpc_name: NAME, 'cidr_block ipv4_cidr_mask': 'use the option cidr' },
  alicloud_vswitch: {
    vswitch_name: NAME,
    cidr_block: 'use the options cidr and vswitchPrefixLength',
    zone_id: 'use the option zones',
    vpc_id: LEAVE_OUT_HINT,
  },
  alicloud_nat_gateway: {
    nat_gateway_name: NAME,
    vswitch_id: 'use the option natGateway.zone',
    deletion_protection: 'use the option natGateway.deletionProtection',
    'vpc_id nat_type network_type': LEAVE_OUT_HINT,
  },
  alicloud_eip_address: { address_name: NAME, bandwidth: 'use the option natGateway.bandwidthMbps' },
  alicloud_eip_association: { 'allocation_id instance_id instance_type': LEAVE_OUT_HINT },
  alicloud_snat_entry: {
    snat_entry_name: NAME,
    'snat_table_id source_vswitch_id source_cidr snat_ip': LEAVE_OUT_HINT,
  },
  alicloud_security_group: {
    security_group_name: NAME,
    vpc_id: NETWORK,
    inner_access_policy: 'use connections.allowInternally',
    security_group_type: 'leave it out, since rules of an advanced group cannot name other groups',
  },
  alicloud_vpc_ha_vip: {
    ha_vip_name: NAME,
    ip_address: "use the option address, or a pair's floatingAddress",
    vswitch_id: 'use the option vswitch',
  },
  alicloud_havip_attachment: { 'ha_vip_id instance_id instance_type force': LEAVE_OUT_HINT },
  alicloud_slb_load_balancer: {
    load_balancer_name: NAME,
    'vswitch_id master_zone_id': 'use the option masterZone',
    slave_zone_id: 'use the option slaveZone',
    address: 'use the option address',
    'instance_charge_type load_balancer_spec': 'use the option specification',
    delete_protection: PROTECTION,
    address_ip_version: 'leave it out, since the access lists have IPv4 networks',
  },
  alicloud_slb_listener: {
    frontend_port: "use the listener's option port",
    backend_port: "use the listener's option targetPort",
    established_timeout: "use the listener's option idleTimeoutSeconds",
    'acl_status acl_type acl_ids': ALLOW_FROM,
    'health_check health_check_type health_check_connect_port health_check_interval health_check_timeout':
      HEALTH_CHECK,
    'healthy_threshold unhealthy_threshold health_check_uri': HEALTH_CHECK,
    protocol: TCP_ONLY,
    proxy_protocol_v2_enabled: NO_PROXY_PROTOCOL,
    'load_balancer_id server_group_id master_slave_server_group_id': LEAVE_OUT_HINT,
  },
  alicloud_slb_server_group: { name: NAME, servers: SERVERS, load_balancer_id: LEAVE_OUT_HINT },
  alicloud_slb_server_group_server_attachment: {
    'server_id port type': SERVERS,
    server_group_id: LEAVE_OUT_HINT,
  },
  alicloud_slb_acl: { name: NAME, 'entry_list ip_version': ALLOW_FROM },
  alicloud_slb_acl_entry_attachment: { entry: ALLOW_FROM, acl_id: LEAVE_OUT_HINT },
  alicloud_nlb_load_balancer: {
    load_balancer_name: NAME,
    vpc_id: NETWORK,
    zone_mappings: 'use the options zones and addresses',
    security_group_ids: ALLOW_FROM,
    'deletion_protection_enabled deletion_protection_config': PROTECTION,
  },
  alicloud_nlb_listener: {
    'listener_port start_port end_port': "use the listener's option port",
    idle_timeout: "use the listener's option idleTimeoutSeconds",
    listener_protocol: TCP_ONLY,
    'proxy_protocol_enabled proxy_protocol_config': NO_PROXY_PROTOCOL,
    'load_balancer_id server_group_id': LEAVE_OUT_HINT,
  },
  alicloud_nlb_server_group: {
    server_group_name: NAME,
    vpc_id: NETWORK,
    protocol: TCP_ONLY,
    preserve_client_ip_enabled: 'use the option preserveClientIp',
    'health_check.health_check_enabled health_check.health_check_type health_check.health_check_url':
      HEALTH_CHECK,
    'health_check.health_check_connect_port health_check.health_check_connect_timeout': HEALTH_CHECK,
    'health_check.health_check_interval health_check.healthy_threshold health_check.unhealthy_threshold':
      HEALTH_CHECK,
    'server_group_type any_port_enabled': LEAVE_OUT_HINT,
  },
  alicloud_nlb_server_group_server_attachment: {
    'server_id server_ip server_type port': SERVERS,
    server_group_id: LEAVE_OUT_HINT,
  },
  alicloud_cloud_monitor_service_metric_alarm_rule: {
    contact_groups: 'use the options contactGroups and contacts',
    webhook: 'use a contact, since an override would put the URL into cdktf.out',
    'metric_alarm_rule_id rule_name namespace metric_name resources no_data_policy': LEAVE_OUT_HINT,
  },
  alicloud_pvtz_zone: { zone_name: 'use the option zoneName' },
  alicloud_pvtz_zone_attachment: { 'vpcs vpc_ids': 'use the option networks', zone_id: LEAVE_OUT_HINT },
  alicloud_pvtz_zone_record: {
    'rr type value': 'use addRecord or addAlias',
    ttl: 'use the option ttlSeconds',
    zone_id: LEAVE_OUT_HINT,
  },
  alicloud_vpc_peer_connection: {
    peer_connection_name: NAME,
    'vpc_id accepting_vpc_id accepting_region_id': 'use the options from and to',
    accepting_ali_uid: 'use the option toAccountId',
    bandwidth: 'use the option bandwidthMbps',
  },
  alicloud_vpc_peer_connection_accepter: {
    bandwidth: 'use the option bandwidthMbps',
    instance_id: LEAVE_OUT_HINT,
  },
  alicloud_route_entry: {
    route_table_id: 'use the option routeTableId',
    'destination_cidrblock nexthop_type nexthop_id': LEAVE_OUT_HINT,
  },
};

/** Terraform's own arguments, which hold the library's guards and its order of resources. */
const META = 'lifecycle count for_each depends_on provisioner connection';

/**
 * Returns the fix if no override may set an argument.
 * @param path the argument's name, prefixed with the names of its blocks and dots
 */
export function fixForReserved(type: string, path: string): string | undefined {
  const fixes = {
    ...RESERVED_IN_ALL_RESOURCES,
    [META]: LEAVE_OUT_HINT,
    provider: 'call useProvider',
    ...RESERVED_ARGUMENTS[type],
  };
  return Object.entries(fixes).find(([names]) => names.split(' ').includes(path))?.[1];
}
