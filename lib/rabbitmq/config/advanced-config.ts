import { Problems } from '../../core/model/options/problem-collector';
import { AdvancedEntry } from './advanced-terms';
import { isOnVolume } from './extra-conf';
import { renderStaticShovels, StaticShovelConfig } from './static-shovels';

/** All nodes: the largest cluster has seven, and the broker creates no more replicas than there are nodes. */
const QUORUM_GROUP_SIZE = 7;
/** The setting of `rabbitmq.conf` for the same number. `advanced.config` would override it. */
const GROUP_SIZE_KEY = 'quorum_queue.initial_cluster_size';

/** RabbitMQ would wait 3 minutes to resend a dead letter that its target has rejected, as in a failover. */
const DEAD_LETTER_RETRY = { key: 'dead_letter_worker_publisher_confirm_timeout', milliseconds: 10_000 };

/** Entries that say where messages and metadata are stored. */
const DATA_FOLDERS = /^(?:(?:rabbit|ra|osiris)\.data_dir|ra\.wal_data_dir|mnesia\.dir)$/;

/** An entry whose value is the unspecified IP address. */
const ANY_ADDRESS = /\{\s*0(?:\s*,\s*0)+\s*\}/;

const AS_SETTINGS = 'use settings, so that firewalls and proxies follow';
const DECLARE = 'use addDefinitions (definitions in YAML)';
/** Entries that would override what the cluster computes, each with the option to use instead. */
const COMPUTED_ENTRIES: readonly (readonly [RegExp, string])[] = [
  [/^\w+\.(?:tcp_listeners|ssl_listeners|tcp_config|ssl_config|listener|path_prefix)$/, AS_SETTINGS],
  [/^(?:rabbit\.proxy_protocol|kernel\.inet_dist_listen_m(?:in|ax))$/, AS_SETTINGS],
  [/^(?:rabbit\.(?:load_)?definitions|rabbitmq_management\.load_definitions)$/, DECLARE],
  [/^rabbit\.cluster_(?:nodes|formation)$/, 'delete this entry, the cluster lists its own hosts as peers'],
  [
    /^rabbit\.cluster_partition_handling$/,
    'delete this entry, the value depends on the version and the metadata store',
  ],
  [/^rabbit\.cluster_name$/, 'use name'],
  [/^rabbit\.default_(?:user|pass|user_tags|permissions)$/, 'use administrator or addUser (users in YAML)'],
  [/^rabbit\.heartbeat$/, 'use heartbeatSeconds'],
  [/^rabbit\.vm_memory_high_watermark$/, 'use memoryWatermark'],
  [/^rabbit\.disk_free_limit$/, 'use diskFreeLimit'],
  [/^rabbit\.log$/, 'use logLevel, or settings that begin with log.'],
  [/^kernel\.net_ticktime$/, 'use netTickTimeSeconds'],
];

/**
 * Renders `advanced.config`, with the settings that only the Erlang format can express.
 * @param given the user's entries, which follow ours in their application
 * @param settingKeys keys that the user sets in `rabbitmq.conf`
 */
export function renderAdvancedConfig(
  shovels: readonly StaticShovelConfig[],
  given: readonly AdvancedEntry[] = [],
  settingKeys: readonly string[] = [],
): string {
  const sized =
    settingKeys.includes(GROUP_SIZE_KEY) ||
    given.some((entry) => nameOf(entry) === 'rabbit.quorum_cluster_size');
  const { key, milliseconds } = DEAD_LETTER_RETRY;
  const hasRetry = given.some((entry) => nameOf(entry) === `rabbit.${key}`);
  const entries = [
    ...(sized ? [] : [{ application: 'rabbit', text: `{quorum_cluster_size, ${QUORUM_GROUP_SIZE}}` }]),
    ...(hasRetry ? [] : [{ application: 'rabbit', text: `{${key}, ${milliseconds}}` }]),
    ...(shovels.length === 0
      ? []
      : [{ application: 'rabbitmq_shovel', text: `{shovels, ${renderStaticShovels(shovels, 4)}}` }]),
    ...given,
  ];
  const applications = [...new Set(entries.map(({ application }) => application))].map((name) => {
    const own = entries.filter(({ application }) => application === name).map(({ text }) => `    ${text}`);
    return `  {${name}, [\n${own.join(',\n')}\n  ]}`;
  });
  return `[\n${applications.join(',\n')}\n].\n`;
}

/**
 * Checks the user's entries against the computed configuration, which they would override.
 * Each error names the option to use instead.
 */
export function assertAdvancedEntries(
  problems: Problems,
  given: readonly AdvancedEntry[],
  uses: { readonly tls: boolean; readonly staticShovels: boolean },
): void {
  const computed = [
    ...COMPUTED_ENTRIES,
    ...(uses.tls
      ? [[/^rabbit\.ssl_options$/, 'use tls, and settings that begin with ssl_options.'] as const]
      : []),
    ...(uses.staticShovels
      ? [
          [
            /^rabbitmq_shovel\.shovels$/,
            'use addStaticShovel (staticShovels in YAML) for all shovels',
          ] as const,
        ]
      : []),
  ];
  for (const entry of given) {
    const way = computed.find(([names]) => names.test(nameOf(entry)))?.[1];
    const got = `got ${entry.key}`;
    if (way !== undefined)
      problems.add(
        `advanced.${entry.application} must not override what the cluster computes, ${got}: ${way}`,
      );
    if (nameOf(entry) === 'kernel.inet_dist_use_interface' && !ANY_ADDRESS.test(entry.text))
      problems.add(
        `advanced.kernel must suit all hosts, ${got} with the address of one: the others would not start; ` +
          'delete this entry',
      );
    if (DATA_FOLDERS.test(nameOf(entry)) && !isOnVolume(/"([^"]*)"/.exec(entry.text)?.[1] ?? ''))
      problems.add(
        `advanced.${entry.application} must keep data below /var/lib/rabbitmq, ${got}: delete this entry`,
      );
  }
}

function nameOf({ application, key }: AdvancedEntry): string {
  return `${application}.${key}`;
}
