import { Lazy, Token } from 'cdktf';
import { GroupSpec, HostSpec } from '../core/model/host';
import { ValidationError } from '../core/model/errors';
import { keepingLast } from '../core/model/last-answer';
import { ServiceSpec } from '../core/model/service';
import { scriptTexts } from '../rollout/delivery/declared-service';
import { assertBundled, deliveredFiles } from '../core/node/bundle';
import { nodeScript } from '../core/node/script';
import { terraformLiteral, terraformText } from '../core/terraform/text';
import { AgentGroup } from './agent/request';
import { packedFiles } from '../rollout/delivery/packed-files';
import { SecretExpressions } from '../rollout/delivery/secret-expressions';

/**
 * Linux takes 131,072 bytes for one variable of a process, with its name, an equals sign and a zero at the end; base64 makes four of three.
 */
const MOST_SECRET_BYTES = Math.floor((131_072 - 'BROKERS_SECRETS_000_0=0'.length) / 4) * 3;

/** Where the variables come from. */
export interface AgentVariablesProps {
  readonly spec: () => GroupSpec;
  readonly group: (spec: GroupSpec) => AgentGroup;
  /** The part of a group that takes members out of it. */
  readonly members: (spec: GroupSpec) => object;
  /** Address of the resource that has the texts of a service of a host. */
  readonly texts: (host: string, service: string) => string;
  readonly secrets: SecretExpressions;
}

/**
 * The environment of the agent, as `takeRequest` there takes it apart. Worked out at synth: what is declared late counts. All
 * variables of a process at once, since a group takes long to work out.
 */
export class AgentVariables {
  private readonly of = keepingLast((spec: GroupSpec) => this.workOut(spec));

  public constructor(private readonly props: AgentVariablesProps) {}

  /** Variables that containers are made from and asked with. */
  public all(others: Readonly<Record<string, string>> = {}): Record<string, string> {
    return lazily(() => ({ ...this.of(this.props.spec()), ...others }));
  }

  /** Who is in the group, in literals only: the end of a resource may name no other one. */
  public members(others: Readonly<Record<string, string>> = {}): Record<string, string> {
    return lazily(() => {
      const group = this.props.members(this.props.spec());
      return { BROKERS_GROUP: terraformText(JSON.stringify(group)), ...others };
    });
  }

  private workOut(spec: GroupSpec): Record<string, string> {
    return {
      BROKERS_GROUP: terraformText(JSON.stringify(this.props.group(spec))),
      BROKERS_SCRIPTS: `\${base64gzip(${terraformLiteral(JSON.stringify({ ...scriptTexts(spec.hosts.flatMap(({ services }) => services)), unpack: nodeScript('unpack').text }))})}`,
      ...Object.fromEntries(
        spec.hosts.flatMap((host, hostIndex) =>
          host.services.flatMap((service, serviceIndex) => [
            [`BROKERS_FILES_${hostIndex}_${serviceIndex}`, this.files(host, service)],
            [`BROKERS_SECRETS_${hostIndex}_${serviceIndex}`, this.packedSecrets(host, service)],
          ]),
        ),
      ),
    };
  }

  private packedSecrets(host: HostSpec, { secrets }: ServiceSpec): string {
    // Of another one nobody knows the length.
    const least = secrets.map(({ name, secret }) => [name, '_'.repeat(secret.generated === true ? 64 : 1)]);
    const bytes = Buffer.byteLength(JSON.stringify(Object.fromEntries(least)));
    if (bytes > MOST_SECRET_BYTES) {
      throw new ValidationError(
        host.name,
        `secrets must be at most ${MOST_SECRET_BYTES} bytes together, names included, got ${bytes} of ${secrets.length}: ` +
          'declare fewer users with a password',
      );
    }
    return this.props.secrets.packed(secrets);
  }

  private files(host: HostSpec, service: ServiceSpec): string {
    assertBundled(host, service);
    const shown = `${this.props.texts(host.name, service.name)}.triggers_replace.files`;
    return packedFiles(host.name, deliveredFiles(host, service), shown);
  }
}

function lazily(produce: () => Record<string, string>): Record<string, string> {
  return Token.asStringMap(Lazy.anyValue({ produce }));
}
