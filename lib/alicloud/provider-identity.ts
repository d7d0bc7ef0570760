import { AlicloudProvider } from '@cdktf/provider-alicloud/lib/provider';
import { TerraformDataSource, TerraformProvider, TerraformResource, TerraformStack } from 'cdktf';
import { IConstruct } from 'constructs';
import { defined } from '../core/model/options';
import { ProviderIdentity } from './agent/credentials';

/**
 * Reads the account and role from the provider block of `made`, since the agent must use the same.
 * Leaves out the block's keys, which would end up in the state.
 */
export function providerIdentity(
  made: TerraformResource | TerraformDataSource,
): ProviderIdentity | undefined {
  const providers = TerraformStack.of(made).node.findAll().filter(isAlicloudProvider);
  const own = providers.find((provider) =>
    made.provider === undefined ? provider.alias === undefined : provider === made.provider,
  );
  if (own === undefined) return undefined;
  const { profile, sharedCredentialsFile, ecsRoleName, credentialsUri } = own;
  const { oidcToken: _, ...assumeRoleWithOidc } = own.assumeRoleWithOidcInput ?? {};
  const identity = {
    ...own.assumeRoleInput,
    ...defined({ profile, sharedCredentialsFile, ecsRoleName, credentialsUri }),
    ...(own.assumeRoleWithOidcInput === undefined ? {} : { assumeRoleWithOidc }),
  };
  return Object.keys(identity).length === 0 ? undefined : identity;
}

/**
 * Recognises the provider by its type. A project that installs the bindings has its own copy of the class.
 */
export function isAlicloudProvider(element: IConstruct): element is AlicloudProvider {
  return (
    element instanceof TerraformProvider && element.terraformResourceType === AlicloudProvider.tfResourceType
  );
}
