import { Lazy, TerraformProvider, TerraformStack } from 'cdktf';
import { Construct } from 'constructs';
import { ErrorSubject, ValidationError } from '../core/model/errors';
import { defined } from '../core/model/options';
import { describeValue, hasExpression } from '../core/model/unresolved';
import { readArguments } from '../core/terraform/providers';
import { hookSynth } from '../core/terraform/synth-hook';
import { terraformText } from '../core/terraform/text';
import { EngineName } from '../rollout/agent/docker-command';
import { currentContext, DEFAULT_CONTEXT, findContext } from './docker-contexts';

/**
 * Returns the engine that the program names. It is empty for Docker's current one.
 * @param engine the address that the platform was given
 * @throws ValidationError for a value that only Terraform knows, which destroy steps and commands cannot read
 */
export function readEngine(
  subject: ErrorSubject,
  provider: TerraformProvider,
  engine: string | undefined,
): EngineName {
  if (engine !== undefined) return { engine };
  const { host, context } = readArguments(provider) as { host?: string; context?: string };
  const [argument, value] = context === undefined ? ['host', host] : ['context', context];
  if (value !== undefined && (typeof value !== 'string' || hasExpression(value))) {
    throw new ValidationError(
      subject,
      `${argument} of ${provider.node.path} must be a plain string, got ${describeValue(value)}: ` +
        'write the value itself, or leave it out and set DOCKER_HOST',
    );
  }
  return context === undefined ? defined({ engine: host }) : { context };
}

/**
 * Points the provider and the agent at the same engine, and returns the agent's name for it. A provider
 * without an address gets that of Docker's current context, which it would not look up itself.
 *
 * Docker's configuration is read only when the stack is written, so `Testing.synth` has the same result on
 * every computer. That synth fails for a context that does not exist, or would send the provider elsewhere.
 */
export function shareEngine(platform: Construct, provider: TerraformProvider, named: EngineName): EngineName {
  const { host, context } = readArguments(provider);
  if (context !== undefined) return named;
  if (host === undefined && named.engine !== undefined) provider.addOverride('host', named.engine);
  let current = DEFAULT_CONTEXT;
  hookSynth(TerraformStack.of(platform)).before.add(() => {
    if (named.engine === undefined) current = followDocker(platform, provider, process.env);
    else assertFollowable(platform, named.engine, process.env);
  });
  return named.engine === undefined ? { context: Lazy.stringValue({ produce: () => current }) } : named;
}

/** The providers that have got the address of the current context. */
const following = new WeakSet<TerraformProvider>();

/** Returns the name of the current context. */
function followDocker(
  subject: ErrorSubject,
  provider: TerraformProvider,
  variables: NodeJS.ProcessEnv,
): string {
  if (!following.has(provider) && Object.keys(readEngine(subject, provider, undefined)).length > 0) {
    throw new ValidationError(
      subject,
      `${provider.node.path} got its host or context after this platform was created: set it in the provider's constructor`,
    );
  }
  const name = currentContext(variables);
  if (name === DEFAULT_CONTEXT) {
    assertFollowable(subject, variables['DOCKER_HOST'], variables);
    return name;
  }
  const context = findContext(name, variables);
  if (context === undefined) {
    throw new ValidationError(
      subject,
      `the Docker context must exist, got "${name}": choose one of \`docker context ls\` with \`docker context use\``,
    );
  }
  assertFollowable(subject, context.address, variables);
  following.add(provider);
  provider.addOverride('host', terraformText(context.address));
  if (context.certificates !== undefined)
    provider.addOverride('cert_path', terraformText(context.certificates));
  return name;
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
