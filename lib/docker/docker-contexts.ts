/** Reads Docker contexts directly from their files, without the `docker` command. */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { ErrorSubject, ValidationError } from '../core/model/errors';

/** The context that stands for `DOCKER_HOST` or the local socket. It has no files. */
const DEFAULT_CONTEXT = 'default';

/** An engine that a context names. */
export interface DockerContext {
  /** Address in the form of `DOCKER_HOST`. */
  readonly address: string;
  /** Folder with `ca.pem`, `cert.pem` and `key.pem`, if the engine needs them. */
  readonly certificates?: string;
}

/**
 * Returns the current context, with what the provider needs in order to follow it.
 * @param engine the address that the program names, which takes precedence
 * @throws ValidationError for a context that does not exist, or would send the provider elsewhere
 */
export function resolveEngine(
  subject: ErrorSubject,
  engine: string | undefined,
  variables: NodeJS.ProcessEnv,
): Partial<DockerContext> & { readonly name: string } {
  const name = engine === undefined ? currentContext(variables) : DEFAULT_CONTEXT;
  if (name === DEFAULT_CONTEXT) {
    assertFollowable(subject, engine ?? variables['DOCKER_HOST'], variables);
    return { name };
  }
  const context = findContext(name, variables);
  if (context === undefined) {
    throw new ValidationError(
      subject,
      `the Docker context must exist, got "${name}": choose one of \`docker context ls\` with \`docker context use\``,
    );
  }
  assertFollowable(subject, context.address, variables);
  return { name, ...context };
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

/** Returns the context that `docker` uses, from `DOCKER_HOST`, `DOCKER_CONTEXT` or its configuration. */
function currentContext(variables: NodeJS.ProcessEnv): string {
  if (variables['DOCKER_HOST']) return DEFAULT_CONTEXT;
  const config = jsonIn(join(configFolder(variables), 'config.json')) as
    | { currentContext?: string }
    | undefined;
  return [variables['DOCKER_CONTEXT'], config?.currentContext].find(Boolean) ?? DEFAULT_CONTEXT;
}

/** Finds the context `name`. */
function findContext(name: string, variables: NodeJS.ProcessEnv): DockerContext | undefined {
  const contexts = join(configFolder(variables), 'contexts');
  const id = createHash('sha256').update(name).digest('hex');
  const meta = jsonIn(join(contexts, 'meta', id, 'meta.json')) as
    | { Endpoints?: { docker?: { Host?: string } } }
    | undefined;
  const address = meta?.Endpoints?.docker?.Host;
  if (address === undefined) return undefined;
  const certificates = join(contexts, 'tls', id, 'docker');
  return { address, ...(existsSync(certificates) ? { certificates } : {}) };
}

function configFolder(variables: NodeJS.ProcessEnv): string {
  const folder = variables['DOCKER_CONFIG'] ?? '';
  return folder === '' ? join(variables['HOME'] ?? homedir(), '.docker') : resolve(folder);
}

/** Treats an unreadable file as missing, as `docker` does with its configuration. */
function jsonIn(file: string): unknown {
  try {
    return JSON.parse(readFileSync(file, 'utf8'));
  } catch {
    return undefined;
  }
}
