import { TerraformStack } from 'cdktf';
import { ValidationError } from '../core/model/errors';
import { listProviders, readArguments } from '../core/terraform/providers';
import { NO_CREDENTIALS, VARIABLES } from './agent/credential-variables';

const SOURCES = [
  'access_key',
  'secret_key',
  'profile',
  'ecs_role_name',
  'credentials_uri',
  'assume_role_with_oidc',
];

/**
 * Checks that the providers of Alibaba Cloud in `stack` have a source of credentials. Tries none of them.
 * @throws ValidationError with the variables to set
 */
export function assertCredentials(stack: TerraformStack, variables: NodeJS.ProcessEnv): void {
  const has = (setting: keyof typeof VARIABLES): boolean =>
    VARIABLES[setting].some((name) => (variables[name] ?? '').trim() !== '');
  if ((has('accessKey') && has('secretKey')) || has('profile') || has('ecsRoleName') || has('credentialsUri'))
    return;
  const incomplete = listProviders(stack, 'alicloud')
    .map(readArguments)
    .some((block) => SOURCES.every((name) => block[name] === undefined));
  if (!incomplete) return;
  if (!has('accessKey') && !has('secretKey')) throw new ValidationError(stack, NO_CREDENTIALS);
  const [missing] = VARIABLES[has('accessKey') ? 'secretKey' : 'accessKey'];
  throw new ValidationError(stack, `Alibaba Cloud credentials need both keys, got one: set ${missing}`);
}
