import { Network } from '@cdktf/provider-docker/lib/network';
import { Lazy, TerraformStack } from 'cdktf';
import { Construct } from 'constructs';
import { queryRunner } from '../core/terraform/blocks/runner-query';
import { TerraformData } from '../core/terraform/blocks/terraform-data';
import { terraformText } from '../core/terraform/expressions/text';
import { StackConfirmations } from '../core/terraform/guards/confirmation';
import { StateCheck } from './agent/input';
import { RemovablePlatform } from './agent/request';

/**
 * Records the id of the engine once it has the network. Each plan, including that of a destroy, then fails on
 * another engine, and if it would delete a volume that an earlier release has put into the state.
 */
export function checkStateInPlan(scope: Construct, platform: RemovablePlatform, network: Network): void {
  const stack = TerraformStack.of(scope);
  const confirmations = StackConfirmations.of(scope);
  // No group has a dot in its name.
  const record = new TerraformData(scope, 'engine.id', { dependsOn: [network] });
  const check: StateCheck = {
    ...platform,
    network: network.friendlyUniqueId,
    record: record.friendlyUniqueId,
  };
  const result = queryRunner(stack, 'docker-state', JSON.stringify(check));
  record.addOverride('input', `\${${result}.engine}`);
  stack.addOverride(
    result.replace(/result$/, 'query.without'),
    Lazy.stringValue({ produce: () => terraformText(confirmations.listAll('without').join(',')) }),
  );
}
