import { DockerProvider } from '@cdktf/provider-docker/lib/provider';
import { TerraformProvider } from 'cdktf';
import { ErrorSubject, ValidationError } from '../core/model/errors';
import { defined } from '../core/model/options';
import { hasExpression } from '../core/model/unresolved';
import { terraformText } from '../core/terraform/text';
import { EngineName } from '../rollout/agent/docker-command';
import { currentContext, DEFAULT_CONTEXT, findContext } from './docker-contexts';

/**
 * Points the provider and the agent at the same engine, and returns the agent's name for it. A provider
 * without an address gets that of Docker's current context, which it would not look up itself.
 * @param engine the address that the platform was given
 * @throws ValidationError for a context that does not exist, or that would send the provider elsewhere
 */
export function shareEngine(
  subject: ErrorSubject,
  provider: TerraformProvider,
  engine: string | undefined,
  variables = process.env,
): EngineName {
  const { host, context: providerContext } = provider as Partial<Pick<DockerProvider, 'host' | 'context'>>;
  if (providerContext !== undefined)
    return defined(engine === undefined ? { context: literal(providerContext) } : { engine });
  if (engine === undefined && host === undefined) return followDocker(subject, provider, variables);
  if (host === undefined) provider.addOverride('host', engine);
  const address = engine ?? literal(host);
  if (address !== undefined) assertFollowable(subject, address, variables);
  return defined({ engine: address });
}

function followDocker(
  subject: ErrorSubject,
  provider: TerraformProvider,
  variables: NodeJS.ProcessEnv,
): EngineName {
  const name = currentContext(variables);
  if (name === DEFAULT_CONTEXT) {
    assertFollowable(subject, variables['DOCKER_HOST'], variables);
    return { context: name };
  }
  const context = findContext(name, variables);
  if (context === undefined) {
    throw new ValidationError(
      subject,
      `the Docker context must exist, got "${name}": choose one of \`docker context ls\` with \`docker context use\``,
    );
  }
  assertFollowable(subject, context.address, variables);
  // An override leaves the provider's own members unset, which is how another platform finds it.
  provider.addOverride('host', terraformText(context.address));
  if (context.certificates !== undefined)
    provider.addOverride('cert_path', terraformText(context.certificates));
  return { context: name };
}

/** Drops a value that only Terraform knows. The agent's destroy steps could not refer to it. */
function literal(text: string | undefined): string | undefined {
  return text === undefined || hasExpression(text) ? undefined : text;
}

/** The provider prefers `DOCKER_CONTEXT` to any address, and looks it up only in `~/.docker`. */
function assertFollowable(
  subject: ErrorSubject,
  address: string | undefined,
  variables: NodeJS.ProcessEnv,
): void {
  const name = variables['DOCKER_CONTEXT'] ?? '';
  if (
    name === '' ||
    (address !== undefined &&
      findContext(name, { ...variables, DOCKER_CONFIG: undefined })?.address === address)
  )
    return;
  throw new ValidationError(
    subject,
    `DOCKER_CONTEXT must name a context in ~/.docker that leads to ${address ?? 'the local socket'}, got "${name}", ` +
      "which Terraform's provider would follow: unset it, and choose a context with `docker context use`",
  );
}
