import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { FailurePattern, FileSpec, SCRIPTS_DIRECTORY, ServiceSpec } from '../../core/model/hosts/service';
import { has } from '../../core/model/options/option-kinds';
import { assertDistinctPaths } from '../service/added-file';
import { RabbitMqPlugin } from '../service/plugins';
import { RabbitMqVersion } from '../versions/version';
import { CommunityPlugin } from './community-plugin';
import { PluginArchive } from './plugin-archive';

const SCRIPT = 'rabbitmq-community';
/** Lists the names. The entry point runs `SCRIPT` only where this file exists. */
const LIST_PATH = '/etc/rabbitmq/community_plugins';
const ARCHIVES = '/etc/rabbitmq/community';
/** Matches the line that `SCRIPT` prints when it keeps a broker from starting. */
const PLUGIN_FAILURE: FailurePattern = {
  pattern: String.raw`^\[ALERT\] (?<reason>plugin .*)$(?![^]*startup complete)`,
  fatal: true,
  keyword: '[ALERT] plugin',
};

/** The community plugins of one group of brokers. */
export class CommunityPlugins {
  private readonly byName = new Map<string, CommunityPlugin>();

  public constructor(
    private readonly subject: ErrorSubject,
    private readonly version: RabbitMqVersion,
  ) {}

  /** Names of the plugins, sorted. */
  public get names(): readonly string[] {
    return [...this.byName.keys()].sort();
  }

  /** Types of exchanges that the plugins add. */
  public get exchangeTypes(): readonly string[] {
    return [...this.byName.values()].flatMap(({ exchangeTypes }) => exchangeTypes);
  }

  /**
   * Keeps the community plugins among `plugins`, and returns the others.
   * @throws ValidationError for a file that is for another series, and for two plugins with the same name
   */
  public take(plugins: readonly (RabbitMqPlugin | CommunityPlugin)[]): readonly RabbitMqPlugin[] {
    for (const plugin of plugins.filter(isCommunityPlugin)) this.add(plugin);
    return plugins.filter((plugin): plugin is RabbitMqPlugin => !isCommunityPlugin(plugin));
  }

  /** Adds the plugins' files to a broker, with the script that checks and unpacks them. */
  public addTo(service: ServiceSpec): ServiceSpec {
    const { names } = this;
    if (names.length === 0) return service;
    const archives = names.flatMap((name) => this.byName.get(name)?.archive ?? []);
    const { check = [], reload = [], failures = [] } = service.operations;
    const script = `${SCRIPTS_DIRECTORY}/${SCRIPT}`;
    const files = [...service.files, file(LIST_PATH, `${names.join('\n')}\n`), ...archives.map(archiveFile)];
    assertDistinctPaths(
      this.subject,
      files.map(({ path }) => path),
    );
    return {
      ...service,
      files,
      operations: {
        ...service.operations,
        check: [script, 'check', ...check],
        reload: [script, 'reload', ...reload],
        failures: [PLUGIN_FAILURE, ...failures],
      },
    };
  }

  private add(plugin: CommunityPlugin): void {
    const { name, archive } = plugin;
    const { line } = this.version;
    if (archive !== undefined && archive.series.length > 0 && !archive.series.includes(line)) {
      throw new ValidationError(
        this.subject,
        `plugin ${name} is for RabbitMQ ${archive.series.join(' and ')}, got version ${line}: ` +
          `use its file for ${line}, or choose another version`,
      );
    }
    const known = this.byName.get(name) ?? plugin;
    if (
      known.archive?.sha256 !== archive?.sha256 ||
      known.exchangeTypes.join() !== plugin.exchangeTypes.join()
    )
      throw new ValidationError(this.subject, `plugin ${name} is given twice, and the two differ: keep one`);
    this.byName.set(name, plugin);
  }
}

function isCommunityPlugin(plugin: RabbitMqPlugin | CommunityPlugin): plugin is CommunityPlugin {
  return has(plugin, 'archive');
}

/**
 * Writes the archive in Base64, because only text files can be delivered. A broker cannot swap the code of a
 * running plugin.
 *
 * A changed file therefore restarts the node. Disabling the plugin instead would run its clean-up, which
 * drops delayed messages. The archive is unpacked into the image's own plugin folder, because a second folder
 * would need an environment variable, and so a new container.
 */
function archiveFile({ name, base64, sha256 }: PluginArchive): FileSpec {
  const text = base64.replace(/.{1,76}/g, '$&\n');
  return {
    ...file(`${ARCHIVES}/${name}.ez.base64`, text),
    shownAs: { [`plugin ${name}`]: `SHA-256 ${sha256}` },
    onReplace: 'restart',
  };
}

function file(path: string, text: string): FileSpec {
  return { path, text, mode: '0644', owner: 'root', onChange: 'reload' };
}
