import { SECRETS_DIRECTORY } from '../../core/model/hosts/service';
import { AgentError } from '../agent/agent-error';
import { PlacedService, ReachedGroup } from './reached-group';
import { wholeStatus } from './status/status';

const LOG_LINES = 5000;
/** Shorter lines of a secret, such as the end of a key, would redact ordinary words. */
const MIN_SECRET_CHARACTERS = 4;
/** Matches generated secrets, also of hosts that cannot be asked, and the password in a URI. */
const LIKE_A_SECRET = /\b[0-9a-f]{64}\b|(?<=:\/\/[^\s:/@]*:)[^\s/@]+(?=@)/g;

/** Gathers status, logs and rendered files of a group, by their path in the archive. */
export async function supportFiles(group: ReachedGroup): Promise<Readonly<Record<string, string>>> {
  const { name, hosts } = group.declared;
  const [status, secrets, logs] = await Promise.all([
    wholeStatus(group),
    Promise.all(group.services.map(secretsOf)),
    Promise.all(group.services.map(logOf)),
  ]);
  const known = secrets.flat();
  // Rendered files have markers in the place of secrets.
  const files = hosts.flatMap((host) =>
    host.services.flatMap((service) =>
      service.files.map(({ path, text }) => [`${name}/${host.name}/${service.name}${path}`, text] as const),
    ),
  );
  const reports = [
    [`${name}/status.json`, JSON.stringify(status, null, 2)] as const,
    ...logs.map(([path, text]) => [`${name}/${path}`, text] as const),
  ];
  return Object.fromEntries([
    ...reports.map(([path, text]) => [path, withoutSecrets(text, known)] as const),
    ...files,
  ]);
}

/** Redacts each line of `secrets`, also as a part of a URI or of JSON, and all that looks like a secret. */
export function withoutSecrets(text: string, secrets: readonly string[]): string {
  const forms = secrets
    .filter((secret) => secret.length >= MIN_SECRET_CHARACTERS)
    .flatMap((secret) => [secret, encodeURIComponent(secret), JSON.stringify(secret).slice(1, -1)]);
  return [...new Set(forms)]
    .sort((one, other) => other.length - one.length)
    .reduce((rest, secret) => rest.replaceAll(secret, '***'), text)
    .replace(LIKE_A_SECRET, '***');
}

async function secretsOf({ service: { engine, container } }: PlacedService): Promise<readonly string[]> {
  const { stdout } = await engine.execSecret(container, ['sh', '-c', `awk 1 ${SECRETS_DIRECTORY}/*`]);
  return stdout.split(/\r?\n/);
}

async function logOf({ host, service }: PlacedService): Promise<readonly [string, string]> {
  const lines = await service.engine
    .logOf(service.container, { lines: LOG_LINES })
    .catch((error: unknown) => {
      if (error instanceof AgentError) return [error.message];
      throw error;
    });
  return [`${host}/${service.name}.log`, lines.toSorted().join('\n')];
}
