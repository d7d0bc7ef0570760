/** Reads Docker contexts directly from their files, so that a synth does not need the `docker` command. */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';

/** The context that stands for `DOCKER_HOST` or the local socket. It has no files. */
export const DEFAULT_CONTEXT = 'default';

/** An engine that a context names. */
export interface DockerContext {
  /** Address in the form of `DOCKER_HOST`. */
  readonly address: string;
  /** Folder with `ca.pem`, `cert.pem` and `key.pem`, if the engine needs them. */
  readonly certificates?: string;
}

/** Returns the context that `docker` uses, from `DOCKER_HOST`, `DOCKER_CONTEXT` or its configuration. */
export function currentContext(variables: NodeJS.ProcessEnv): string {
  if (variables['DOCKER_HOST']) return DEFAULT_CONTEXT;
  const config = jsonIn(join(configFolder(variables), 'config.json')) as
    | { currentContext?: string }
    | undefined;
  return [variables['DOCKER_CONTEXT'], config?.currentContext].find(Boolean) ?? DEFAULT_CONTEXT;
}

/** Finds the context `name`. */
export function findContext(name: string, variables: NodeJS.ProcessEnv): DockerContext | undefined {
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
