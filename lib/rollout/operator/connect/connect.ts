import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { SECRETS_DIRECTORY } from '../../../core/model/hosts/service';
import { ClientFormat, ClientUser, OperatorSpec } from '../../../core/model/product/operator';
import { escapePropertyValue } from '../../../core/model/text/java-properties';
import { shellQuote } from '../../../core/node/container-options';
import { AgentError } from '../../agent/agent-error';
import { ContainerService } from '../../agent/service/container-service';
import { ConnectOperation, UserFolder } from '../operation';
import { ReachedGroup } from '../reached-group';
import { readAuthority } from './authority';
import { listNotes } from './connect-notes';
import { selectSettings } from './connect-settings';

const MARKER = /\{(user|password|vhost|endpoints?|ca)(?::(uri|quoted))?\}/g;
const ENCODINGS: Readonly<Record<string, (text: string) => string>> = {
  uri: encodeURIComponent,
  quoted: (text) => text.replace(/["\\]/g, '\\$&'),
};
const ESCAPES: Readonly<Record<ClientFormat, (text: string) => string>> = {
  uri: String,
  env: shellQuote,
  librdkafka: String,
  java: escapePropertyValue,
  spring: escapeForSpring,
  'spring-direct': escapeForSpring,
};

/**
 * Reads a user's password from a host, and prints what its client needs.
 * @throws AgentError when no host has the password
 */
export async function printCredentials(
  group: ReachedGroup,
  operation: ConnectOperation & UserFolder,
): Promise<void> {
  const { operator, name } = group.declared;
  if (operator === undefined) throw new AgentError(`${name} has no users.`);
  const user = findUser(group, operation.user);
  const password = await readPassword(group, user, await group.findRunningService(user.service));
  const { tlsRoute, includesCa } = selectSettings(operator, operation);
  const generated = tlsRoute?.certificate.generated;
  const authority = generated && (await readAuthority(group));
  if (generated && authority && !includesCa)
    writeFileSync(join(operation.folder, generated.file), `${authority}\n`);
  for (const note of listNotes(operator, operation)) console.error(note);
  console.log(credentialsText(operator, operation, password, authority));
}

/** @throws AgentError if the group does not declare the user */
export function findUser({ declared }: ReachedGroup, name: string): ClientUser {
  const user = declared.operator?.users.find((each) => each.name === name);
  if (user === undefined) throw new AgentError(`There is no user ${name}.`);
  return user;
}

/** @throws AgentError if the service does not have the password */
export async function readPassword(
  { declared }: ReachedGroup,
  user: ClientUser,
  { engine, container }: ContainerService,
): Promise<string> {
  const { code, stdout } = await engine.execSecret(container, ['cat', `${SECRETS_DIRECTORY}/${user.secret}`]);
  if (code === 0) return stdout;
  throw new AgentError(`The user ${user.name} is not deployed yet. Run: npx cdktf deploy ${declared.stack}`);
}

/** Formats the credentials in the format of `operation`. Each format escapes the values by its own rules. */
export function credentialsText(
  operator: OperatorSpec,
  operation: ConnectOperation,
  password: string,
  authority?: string,
): string {
  const { user, format } = operation;
  const { output, endpoints, tlsRoute } = selectSettings(operator, operation);
  const values: Readonly<Record<string, string | undefined>> = {
    ...{ user, password, vhost: operator.users.find(({ name }) => name === user)?.vhost ?? '/' },
    ...{ endpoint: endpoints[0], endpoints: endpoints.join(operator.separator) },
    ca: authority ?? tlsRoute?.certificate.authority,
  };
  const fillPlaceholders = (text: string): string =>
    text.replace(MARKER, (_, name: string, encoding = '') =>
      (ENCODINGS[encoding as string] ?? String)(values[name] ?? ''),
    );
  const text = output.texts[format] ?? '';
  if (typeof text === 'string') return fillPlaceholders(text);
  const escaped = ESCAPES[format];
  return Object.entries(text)
    .map(([name, value]) => (name === '#' ? `# ${value}` : `${name}=${escaped(fillPlaceholders(value))}`))
    .join('\n');
}

/** Splits `${` with an empty placeholder, because Spring before 6.2 has no escape character. */
function escapeForSpring(text: string): string {
  return escapePropertyValue(text).replaceAll('${', () => '$${cdktf-brokers.empty:}{');
}
