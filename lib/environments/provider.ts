import { TerraformStack } from 'cdktf';
import { keepStateInOss } from '../alicloud/oss-backend';
import { AlibabaCloudProvider, AssumeRoleOptions } from '../alicloud/provider';
import { EnvironmentSettings } from './settings-schema';
import { defined } from '../core/model/options';

/** Creates the provider for the region and account of the settings. Several in a stack need an `alias`. */
export function createProvider(
  stack: TerraformStack,
  id: string,
  settings: EnvironmentSettings,
  alias?: string,
): AlibabaCloudProvider {
  return new AlibabaCloudProvider(stack, id, {
    region: settings.region,
    ...roleOf(settings),
    ...defined({ version: settings.providerVersion, alias }),
  });
}

/** Keeps the state where the settings say so. */
export function keepState(stack: TerraformStack, settings: EnvironmentSettings): void {
  if (settings.backend === undefined) return;
  const { lockInstance, lockTable, lockEndpoint, assumeRole, region = settings.region } = settings.backend;
  const { bucket, prefix, endpoint } = settings.backend;
  keepStateInOss(stack, {
    region,
    bucket,
    lockTable: { instance: lockInstance, table: lockTable, ...defined({ endpoint: lockEndpoint }) },
    ...defined({ prefix, endpoint }),
    ...(assumeRole ? roleOf(settings) : {}),
  });
}

function roleOf({ assumeRole }: EnvironmentSettings): { readonly assumeRole?: AssumeRoleOptions } {
  return assumeRole === undefined ? {} : { assumeRole: { roleArn: assumeRole } };
}
