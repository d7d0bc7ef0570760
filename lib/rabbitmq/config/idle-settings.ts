/** Finds the user's settings that a broker accepts silently, although they have no effect. */
import { RabbitMqPlugin } from '../service/plugins';
import { RabbitMqVersion } from '../versions/version';
import { parseSettings } from './extra-conf';

/** The plugin that reads each family of keys. Source: the schemas of 4.3.6. */
const PLUGINS: readonly (readonly [RegExp, RabbitMqPlugin])[] = [
  [/^auth_cache\./, 'rabbitmq_auth_backend_cache'],
  [/^auth_http\./, 'rabbitmq_auth_backend_http'],
  [/^auth_ldap\./, 'rabbitmq_auth_backend_ldap'],
  [/^auth_oauth2\./, 'rabbitmq_auth_backend_oauth2'],
  [/^event_exchange\./, 'rabbitmq_event_exchange'],
  [/^management\./, 'rabbitmq_management'],
  [/^mqtt\./, 'rabbitmq_mqtt'],
  [/^prometheus\./, 'rabbitmq_prometheus'],
  [/^stomp\./, 'rabbitmq_stomp'],
  [/^stream\.(?:listeners|advertised_)/, 'rabbitmq_stream'],
  [/^tracing\./, 'rabbitmq_tracing'],
  [/^trust_store\./, 'rabbitmq_trust_store'],
  [/^web_mqtt\./, 'rabbitmq_web_mqtt'],
  [/^web_stomp\./, 'rabbitmq_web_stomp'],
];
/** Keys that quorum queues have under their own prefix from 4.3; see `rabbit_ra_systems`. */
const MOVED_RAFT_KEYS = /^raft\.(wal_max_(?:size_bytes|entries|batch_size))$/;
const FILE_KEY = /\.(?:cacertfile|certfile|keyfile)$/;
/** Folder of the CA certificates that images include. */
const IMAGE_CA_FOLDER = '/etc/ssl/';

/** The facts that decide whether a setting has an effect. */
export interface SettingsContext {
  readonly version: RabbitMqVersion;
  /** The enabled plugins with their dependencies. */
  readonly plugins: readonly RabbitMqPlugin[];
  /** Paths of the files that the nodes get. */
  readonly paths: readonly string[];
}

/** Returns a sentence for each reason, with the fix. Quotes no value but a path. */
export function idleSettings(lines: readonly string[], context: SettingsContext): readonly string[] {
  const settings = parseSettings(lines);
  const ofPlugins = PLUGINS.flatMap(([keys, plugin]) => {
    const [first, ...others] = settings.filter(({ key }) => keys.test(key));
    if (first === undefined || context.plugins.includes(plugin)) return [];
    const more = others.length === 0 ? 'has' : `and ${others.length} more have`;
    return `${first.key} ${more} no effect without the plugin ${plugin}: add it to plugins`;
  });
  const others = settings.flatMap(({ key, value }) => {
    const moved = context.version.quorumLogSettings ? MOVED_RAFT_KEYS.exec(key)?.[1] : undefined;
    if (moved !== undefined)
      return `${key} has no effect on RabbitMQ ${context.version.line}: write quorum_queue.${moved}`;
    const isMissing =
      FILE_KEY.test(key) &&
      value.startsWith('/') &&
      !value.startsWith(IMAGE_CA_FOLDER) &&
      !context.paths.includes(value);
    return isMissing
      ? `${key} names ${value}, which the stack does not install: use addFile (files in YAML), or tls`
      : [];
  });
  return [...ofPlugins, ...others];
}
