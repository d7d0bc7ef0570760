import { ObjectValue } from './values';

/**
 * Arguments that the provider writes and never reads: the Read function of the resource has no `d.Set` for
 * them, or copies them from the state. Taken from the source of aliyun/alicloud, for the types in use.
 */
const UNREAD: Readonly<Record<string, string>> = {
  alicloud_ecs_deployment_set: 'on_unable_to_redeploy_failed_instance',
  alicloud_ecs_disk: 'advanced_features dry_run encrypt_algorithm type',
  alicloud_ecs_disk_attachment: 'bootable delete_with_instance key_pair_name password',
  alicloud_ecs_ram_role_attachment: 'policy',
  alicloud_eip_address: 'activity_id auto_pay period pricing_cycle',
  alicloud_eip_association: 'force',
  alicloud_havip_attachment: 'force',
  alicloud_instance:
    'dry_run force_delete include_data_disks is_outdated kms_encrypted_password kms_encryption_context ' +
    'launch_template_id launch_template_name launch_template_version operator_type password password_inherit ' +
    'security_enhancement_strategy system_disk_encrypt_algorithm',
  alicloud_nat_gateway: 'dry_run force',
  alicloud_oss_bucket: 'force_destroy lifecycle_rule_allow_same_action_overlap',
  alicloud_pvtz_zone: 'lang user_client_ip',
  alicloud_pvtz_zone_attachment: 'lang user_client_ip',
  alicloud_pvtz_zone_record: 'lang user_client_ip',
  alicloud_ram_policy: 'force rotate_strategy',
  alicloud_ram_role: 'force',
  alicloud_security_group_rule: 'source_group_owner_account',
  alicloud_slb_listener: 'delete_protection_validation',
  alicloud_slb_load_balancer: 'period',
  alicloud_slb_server_group: 'delete_protection_validation',
  alicloud_vpc: 'dry_run force_delete ipv4_cidr_mask ipv4_ipam_pool_id',
  alicloud_vpc_peer_connection: 'dry_run force_delete',
  alicloud_vpc_peer_connection_accepter: 'dry_run force_delete',
  alicloud_vswitch: 'ipv6_cidr_block_mask vpc_ipv6_cidr_block',
};

/** Returns the values that a refresh keeps from the `state`. After an import, all of them are null. */
export function unreadOf(type: string, state: ObjectValue | null): ObjectValue {
  // Timeouts exist only in Terraform, never in the cloud.
  const names = ['timeouts', ...(UNREAD[type]?.split(' ') ?? [])];
  return Object.fromEntries(names.map((name) => [name, state?.[name] ?? null]));
}
