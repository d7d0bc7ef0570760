import { ParameterDefinition, PolicyDefinition } from '../config/definitions';
import { ByLevel, PolicyLevels } from '../declarations/lifetime';
import { isReadable } from '../declarations/pattern';
import { isGenerated, operatorPolicies, policiesIn } from '../declarations/policy-entries';
import { RabbitMqVersion } from '../versions/version';
import { Definitions, Entry } from './definitions';

/** The policies of a file as its brokers applied them, before anything is left out. */
export class PreviousPolicies extends PolicyLevels {
  /**
   * @param vhost where items without a vhost go
   * @param version used if the file does not name its release
   */
  public static of(definitions: Definitions, vhost: string, version: RabbitMqVersion): PreviousPolicies {
    const fillDefaultVhost = (entries: readonly Entry[]): readonly Entry[] =>
      entries.map((entry) => ({ ...entry, vhost: entry['vhost'] ?? vhost }));
    const readable = (policies: readonly PolicyDefinition[]): readonly PolicyDefinition[] =>
      policies.filter(({ name, pattern }) => isReadable(pattern) && !isGenerated(name));
    const parameters = fillDefaultVhost(
      definitions.entries('parameters'),
    ) as unknown as readonly ParameterDefinition[];
    return new PreviousPolicies(
      [
        readable(policiesIn(fillDefaultVhost(definitions.entries('policies')))),
        readable(operatorPolicies(parameters)),
      ],
      seriesOf(definitions.version) ?? version,
    );
  }

  private constructor(
    public readonly all: ByLevel<readonly PolicyDefinition[]>,
    version: RabbitMqVersion,
  ) {
    super(all, version);
  }
}

/** Finds the known series that treats policies as `release` does. */
function seriesOf(release = ''): RabbitMqVersion | undefined {
  const [major = 0, minor = 0] = release.split('.').map(Number);
  if (major >= 4) return RabbitMqVersion.V4_3;
  if (major !== 3) return undefined;
  return minor >= 12 ? RabbitMqVersion.V3_13 : RabbitMqVersion.V3_10;
}
