import { renderAdvancedConfig } from './config/advanced-config';
import { PeerDiscovery, RabbitMqConf, renderPeerDiscovery, renderRabbitMqConf } from './config/rabbitmq-conf';
import { ParameterDefinition } from './config/definitions';
import { renderExtraConf } from './config/extra-conf';
import { StaticShovelConfig } from './config/static-shovels';
import { ErrorSubject } from '../core/model/errors';
import { NamedSecret } from '../core/model/secret';
import { ChangeEffect, FileSpec } from '../core/model/service';
import { renderEnabledPlugins } from './plugins';

/** Parameters, files and secrets that links add to the nodes of a group. */
export interface NodeAdditions {
  /** Settings of plugins. */
  readonly parameters: readonly ParameterDefinition[];
  readonly staticShovels: readonly StaticShovelConfig[];
  readonly files: readonly FileSpec[];
  readonly secrets: readonly NamedSecret[];
}

/** Settings from which the configuration files of a node are made. */
export interface NodeConfiguration extends RabbitMqConf, PeerDiscovery {
  /** @default none */
  readonly staticShovels?: readonly StaticShovelConfig[];
}

/**
 * The broker reads `conf.d` in the order of the names, and the last setting wins. This prefix sorts after the
 * files of an image, such as `20-management_agent.disable_metrics_collector.conf`.
 */
const CONF_PREFIX = '/etc/rabbitmq/conf.d/zz';

/**
 * Renders the configuration files, which are the same on every node of a type. The extra lines come last.
 * Only the list of peers depends on the number of nodes. A node that has joined ignores that list.
 * @throws ValidationError for a value out of range, or an extra line that contradicts ours
 */
export function nodeConfigurationFiles(subject: ErrorSubject, node: NodeConfiguration): readonly FileSpec[] {
  const { plugins, extraLines = [], staticShovels = [] } = node;
  const own = renderRabbitMqConf(subject, node);
  const peers = renderPeerDiscovery(node);
  return [
    file('/etc/rabbitmq/enabled_plugins', renderEnabledPlugins(plugins), 'restart'),
    {
      ...file('/etc/rabbitmq/advanced.config', renderAdvancedConfig(staticShovels), 'restart'),
      // Static shovels have their passwords in it.
      ...(staticShovels.length > 0 ? { mode: '0400', owner: 'rabbitmq' } : {}),
    },
    file(`${CONF_PREFIX}-10-cdktf-brokers.conf`, own, 'restart'),
    file(`${CONF_PREFIX}-20-cluster.conf`, peers, 'none'),
    file(`${CONF_PREFIX}-90-user.conf`, renderExtraConf(subject, [own, peers], extraLines), 'restart'),
  ];
}

function file(path: string, text: string, onChange: ChangeEffect): FileSpec {
  return { path, text, mode: '0644', owner: 'root', onChange };
}
