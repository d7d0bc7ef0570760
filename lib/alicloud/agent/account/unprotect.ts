import { Account } from './account';

/** Turns off the cloud's deletion protection of one resource. Does nothing for a type that has none. */
export async function unprotect({ api }: Pick<Account, 'api'>, type: string, id: string): Promise<unknown> {
  switch (type) {
    case 'alicloud_instance':
      return api('ecs').request('ModifyInstanceAttribute', { InstanceId: id, DeletionProtection: false });
    case 'alicloud_slb_load_balancer':
      return api('slb').request('SetLoadBalancerDeleteProtection', {
        LoadBalancerId: id,
        DeleteProtection: 'off',
      });
    case 'alicloud_nlb_load_balancer':
      return api('nlb').request('UpdateLoadBalancerProtection', {
        LoadBalancerId: id,
        DeletionProtectionEnabled: false,
      });
    case 'alicloud_nat_gateway':
      return api('vpc').request('DeletionProtection', {
        InstanceId: id,
        Type: 'NATGW',
        ProtectionEnable: false,
      });
    default:
      return undefined;
  }
}

/** Turns the protection of an instance on again, after a replacement that has failed. */
export async function protectInstance({ api }: Pick<Account, 'api'>, id: string): Promise<void> {
  await api('ecs').request('ModifyInstanceAttribute', { InstanceId: id, DeletionProtection: true });
}
