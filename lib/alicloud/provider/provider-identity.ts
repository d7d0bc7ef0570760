import { TerraformDataSource, TerraformResource } from 'cdktf';
import { BlockArguments, listProviders, readArguments } from '../../core/terraform/providers/providers';
import { ProviderIdentity } from '../agent/api/credentials';

const PROVIDER_ARGUMENTS = ['profile', 'sharedCredentialsFile', 'ecsRoleName', 'credentialsUri'];
const ROLE_ARGUMENTS = ['roleArn', 'sessionName', 'sessionExpiration', 'externalId', 'policy'];
const OIDC_ARGUMENTS = [
  'oidcProviderArn',
  'oidcTokenFile',
  'roleArn',
  'roleSessionName',
  'sessionExpiration',
  'policy',
];

/**
 * Reads the account and role from the provider block of `made`, since the agent must use the same.
 * Leaves out the block's keys and OIDC token, which would end up in the state.
 */
export function providerIdentity(
  made: TerraformResource | TerraformDataSource,
): ProviderIdentity | undefined {
  const own = listProviders(made, 'alicloud').find(({ alias }) => alias === made.provider?.alias);
  if (own === undefined) return undefined;
  const block = readArguments(own);
  const oidc = block['assume_role_with_oidc'];
  const identity = {
    ...pickArguments(block['assume_role'], ROLE_ARGUMENTS),
    ...pickArguments(block, PROVIDER_ARGUMENTS),
    ...(oidc === undefined ? {} : { assumeRoleWithOidc: pickArguments(oidc, OIDC_ARGUMENTS) }),
  };
  return Object.keys(identity).length === 0 ? undefined : identity;
}

/** @param block an object, or a list with one, since Terraform accepts both */
function pickArguments(block: unknown, names: readonly string[]): object {
  const [values] = [block].flat() as readonly (BlockArguments | undefined)[];
  const entries = names.map((name) => [name, values?.[name.replace(/[A-Z]/g, '_$&').toLowerCase()]] as const);
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}
