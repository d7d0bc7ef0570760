import { ErrorSubject } from '../../core/model/errors';
import { readableFile } from '../../core/model/hosts/server-service';
import { FileSpec } from '../../core/model/hosts/service';
import { shownBySetting } from '../../core/model/hosts/shown-parts';
import { Problems } from '../../core/model/options/problem-collector';
import { NamedSecret } from '../../core/model/secrets/secret';
import { assertAdvancedEntries, renderAdvancedConfig } from '../config/advanced-config';
import { AdvancedEntry } from '../config/advanced-terms';
import { ParameterDefinition } from '../config/definitions';
import { renderExtraConf, settingsOf } from '../config/extra-conf';
import { renderListenOptions } from '../config/listen-options';
import {
  PeerDiscovery,
  RabbitMqConf,
  renderPeerDiscovery,
  renderRabbitMqConf,
} from '../config/rabbitmq-conf';
import { StaticShovelConfig } from '../config/static-shovels';
import { renderEnabledPlugins } from './plugins';

/** Parameters, files and secrets that links add to the nodes of a group. */
export interface NodeAdditions {
  /** Settings of plugins. */
  readonly parameters: readonly ParameterDefinition[];
  readonly staticShovels: readonly StaticShovelConfig[];
  readonly files: readonly FileSpec[];
  readonly secrets: readonly NamedSecret[];
}

/** Settings from which the configuration files of a node are rendered. */
export interface NodeConfiguration extends RabbitMqConf, PeerDiscovery {
  /** @default none */
  readonly staticShovels?: readonly StaticShovelConfig[];
  /** Lines of a later file. Like extra lines, they replace some of ours. @default none */
  readonly settingLines?: readonly string[];
  /** The user's entries of `advanced.config`. @default none */
  readonly advancedEntries?: readonly AdvancedEntry[];
  /** Names of the plugins that do not come with RabbitMQ. @default none */
  readonly communityPlugins?: readonly string[];
  /** Name of the administrator. @default unknown */
  readonly administrator?: string;
  /**
   * Adds further problems to the combined error. Receives the contents of the configuration files.
   * @default none
   */
  readonly check?: (problems: Problems, files: readonly string[]) => void;
}

/**
 * The broker reads `conf.d` in the order of the names, and the last setting wins. This prefix sorts after the
 * files of an image, such as `20-management_agent.disable_metrics_collector.conf`.
 */
const CONF_PREFIX = '/etc/rabbitmq/conf.d/zz';
/** The size of the write-ahead log follows the watermark. `rabbitmq-restart-cause` judges a change. */
export const WAL_CONF_PATH = `${CONF_PREFIX}-12-wal.conf`;
/** Has defaults that can wait for the next restart, and that an image's own files override. */
const LISTEN_CONF_PATH = '/etc/rabbitmq/conf.d/00-listen.conf';
const LIMIT_LINES = /^(?:vm_memory_high_watermark|disk_free_limit)\..*\n/gm;
const WAL_LINE = /^(?:raft|quorum_queue)\.wal_max_size_bytes .*\n/gm;
const SECRET_FILE = { mode: '0400', owner: 'rabbitmq' };

/**
 * Renders the configuration files, which are the same on every node of a type. The extra lines come last.
 * Only the list of peers depends on the number of nodes. A node that has joined ignores that list.
 * @throws ValidationError for a value out of range, or listing all rejected lines
 */
export function nodeConfigurationFiles(subject: ErrorSubject, node: NodeConfiguration): readonly FileSpec[] {
  const { extraLines = [], settingLines = [], staticShovels = [], advancedEntries = [] } = node;
  const plugins = [...node.plugins, ...(node.communityPlugins ?? [])];
  const lines = [...extraLines, ...settingLines];
  const own = renderRabbitMqConf(subject, { ...node, extraLines: lines });
  const peers = renderPeerDiscovery(node);
  // A broker with definitions creates no default user, so a line that names the administrator is harmless.
  const computed = [
    own,
    peers,
    ...(node.administrator === undefined ? [] : [`default_user = ${node.administrator}`]),
  ];
  const extra = Problems.gather(subject, (problems) => {
    const text = renderExtraConf(problems, computed, extraLines);
    assertAdvancedEntries(problems, advancedEntries, {
      tls: node.tls !== undefined,
      staticShovels: staticShovels.length > 0,
    });
    node.check?.(problems, [own, peers, text]);
    return text;
  });
  const keys = [...settingsOf(lines).keys()];
  const advanced = renderAdvancedConfig(staticShovels, advancedEntries, keys);
  const listenOptions = renderListenOptions(node.plugins, keys);
  return [
    readableFile('/etc/rabbitmq/enabled_plugins', renderEnabledPlugins(plugins), 'reload'),
    {
      ...readableFile('/etc/rabbitmq/advanced.config', advanced, 'restart'),
      // Static shovels and the user's terms may have passwords in it.
      ...(staticShovels.length + advancedEntries.length > 0 ? SECRET_FILE : {}),
    },
    ...(listenOptions === '' ? [] : [shownBySetting(readableFile(LISTEN_CONF_PATH, listenOptions, 'none'))]),
    ...splitByEffect(own),
    shownBySetting(readableFile(`${CONF_PREFIX}-20-cluster.conf`, peers, 'none')),
    readableFile(`${CONF_PREFIX}-90-user.conf`, extra, 'restart'),
  ];
}

/** Gives the settings that need no restart their own files, as `rabbitmq-split-conf` does on older hosts. */
function splitByEffect(conf: string): readonly FileSpec[] {
  const select = (lines: RegExp): string => conf.match(lines)?.join('') ?? '';
  const others = conf.replace(LIMIT_LINES, '').replace(WAL_LINE, '');
  return [
    readableFile(`${CONF_PREFIX}-10-cdktf-brokers.conf`, others, 'restart'),
    readableFile(`${CONF_PREFIX}-11-limits.conf`, select(LIMIT_LINES), 'reload'),
    readableFile(WAL_CONF_PATH, select(WAL_LINE), 'reload'),
  ].flatMap((file) => (file.text === '' ? [] : shownBySetting(file)));
}

/**
 * Describes the file of the option `settings`, which the broker reads last.
 * @param render receives the contents of the configuration files among `files`
 */
export function settingsFile(
  files: readonly FileSpec[],
  render: (before: readonly string[]) => string,
): FileSpec {
  const before = files.filter(({ path }) => path.startsWith(CONF_PREFIX)).map(({ text }) => text);
  const sorted = render(before).split(/^/m).sort().join('');
  return shownBySetting({
    ...readableFile(`${CONF_PREFIX}-95-settings.conf`, sorted, 'restart'),
    ...SECRET_FILE,
  });
}
