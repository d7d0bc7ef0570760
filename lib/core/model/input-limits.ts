/** The limits of users' input. docs/limits.md states each of them. */
export const LIMITS = {
  /** An environment or a certificate. About 50,000 queue names. */
  textFileBytes: 2_000_000,
  /** The characters of an environment with every alias replaced by its value. */
  expandedYamlCharacters: 10_000_000,
  /** An export of about 100,000 queues with their bindings. */
  definitionsBytes: 50_000_000,
  /** Secrets travel in the environment, and Linux allows a variable 128 KiB. */
  secretBytes: 100_000,
  /** The unpacked files of a community plugin. */
  pluginBytes: 64 * 2 ** 20,
  /** Maps and lists within each other. */
  depth: 64,
  /** The lines that are added to one configuration file. */
  extraLines: 5000,
  /** Policies of one vhost that no literal part of their pattern rules out for a name. */
  policiesPerName: 1000,
  /** The description of a vhost, which RabbitMQ does not limit. */
  descriptionBytes: 10_000,
  /** The time that one pattern may spend backtracking. */
  backtrackingMilliseconds: 1000,
  /** The file or folder of `restore --from`. */
  restoreBytes: 2 ** 31,
} as const;
