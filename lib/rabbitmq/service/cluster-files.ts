import { FileSpec } from '../../core/model/hosts/service';
import { secretPlaceholder } from '../../core/model/secrets/secret';
import { SecretForm } from '../../core/model/secrets/secret-form';
import { jsonWithTokens } from '../../core/terraform/expressions/json';
import { DefinitionsDocument, describeDefinitions, renderDefinitions } from '../config/definitions';
import { DEFINITIONS_PATH } from '../config/rabbitmq-conf';
import { MetadataStore } from '../versions/version';

/** Names under which the nodes know these secrets. */
export const COOKIE_SECRET = 'erlang-cookie';
/** The cookie's name when inter-node TLS is on. Changing the name stops all nodes at once. */
export const COOKIE_OVER_TLS_SECRET = 'erlang-cookie-over-tls';
export const ADMINISTRATOR_SECRET = 'administrator-password';

/** Cookies that Erlang accepts. Erlang ignores line breaks at the end. */
export const COOKIE_FORM: SecretForm = {
  pattern: String.raw`[ -~]{1,255}\n*`,
  rule: 'must have 1 to 255 characters, all of them ASCII',
};
export const COOKIE_TRAITS = { form: COOKIE_FORM, onChange: 'full-stop', isCookie: true } as const;

/** Describes the file of the Erlang cookie, which only the broker's user may read. */
export function cookieFile(secretName: string): FileSpec {
  return {
    path: '/var/lib/rabbitmq/.erlang.cookie',
    text: `${secretPlaceholder(secretName, 'raw')}\n`,
    mode: '0400',
    owner: 'rabbitmq',
    onChange: 'restart',
  };
}

/** Describes the cluster to a node's scripts: metadata store and RAM nodes, then all nodes. */
export function membershipFile(
  store: MetadataStore,
  nodes: readonly string[],
  ramNodes: readonly string[],
): FileSpec {
  const erlangName = (node: string): string => `rabbit@${node}`;
  return {
    path: '/etc/brokers/cluster',
    text: [[store, ...ramNodes.map(erlangName)].join(' '), ...nodes.map(erlangName), ''].join('\n'),
    mode: '0644',
    owner: 'root',
    onChange: 'none',
  };
}

/** Describes the file with all declarations. The node fills in the passwords. */
export function definitionsFile(document: DefinitionsDocument): FileSpec {
  return {
    path: DEFINITIONS_PATH,
    text: jsonWithTokens(renderDefinitions(document)),
    isDeclarations: true,
    shownAs: describeDefinitions(document),
    mode: '0400',
    owner: 'rabbitmq',
    onChange: 'reload',
  };
}
