import { TerraformStack } from 'cdktf';
import { ValidationError } from '../core/model/errors';
import { NO_CREDENTIALS, VARIABLES } from './agent/credential-variables';
import { isAlicloudProvider } from './provider-identity';

/**
 * Checks that the providers of Alibaba Cloud in `stack` have a source of credentials. Tries none of them.
 * @throws ValidationError with the variables to set
 */
export function assertCredentials(stack: TerraformStack, variables: NodeJS.ProcessEnv): void {
  const has = (setting: keyof typeof VARIABLES): boolean =>
    VARIABLES[setting].some((name) => (variables[name] ?? '').trim() !== '');
  if ((has('accessKey') && has('secretKey')) || has('profile') || has('ecsRoleName') || has('credentialsUri'))
    return;
  const incomplete = stack.node
    .findAll()
    .filter(isAlicloudProvider)
    .some((own) =>
      [
        own.accessKey,
        own.secretKey,
        own.profile,
        own.ecsRoleName,
        own.credentialsUri,
        own.assumeRoleWithOidcInput,
      ].every((source) => source === undefined),
    );
  if (!incomplete) return;
  if (!has('accessKey') && !has('secretKey')) throw new ValidationError(stack, NO_CREDENTIALS);
  const [missing] = VARIABLES[has('accessKey') ? 'secretKey' : 'accessKey'];
  throw new ValidationError(stack, `Alibaba Cloud credentials need both keys, got one: set ${missing}`);
}
