import { ITerraformDependable, Lazy } from 'cdktf';
import { Construct } from 'constructs';
import { ManagementRequest } from '../agent/request';
import { definitionsFile } from '../cluster-files';
import { DefinitionsDocument } from '../config/definitions';
import { defined } from '../../core/model/options';
import { NamedSecret } from '../../core/model/secret';
import { dependsOn } from '../../core/terraform/dependencies';
import { TerraformData } from '../../core/terraform/terraform-data';
import { terraformText } from '../../core/terraform/text';
import { AgentProgram } from '../../rollout/delivery/agent-program';
import { RequestFile } from '../../rollout/delivery/request-file';
import { SecretConditions, secretsDigest } from '../../rollout/delivery/secrets';
import { ManagedDeclarations } from './managed-declarations';
import { ManagementAccess } from './management-access';

const TIMEOUT_SECONDS = 60;

/** Settings of a `ManagementDeploy`. */
export interface ManagementDeployProps extends Omit<ManagementAccess, 'url' | 'certificateAuthority'> {
  /** Name of the cluster in messages. */
  readonly name: string;
  /** Management URLs, tried in order. */
  readonly urls: readonly string[];
  /** Name that their certificate must have. @default the host of each URL */
  readonly serverName?: string;
  /** Called at synth. Returns the same object until a declaration is added. */
  readonly declarations: () => ManagedDeclarations;
}

/** Applies declarations through a management API whenever they, their secrets or the API's address change. */
export class ManagementDeploy extends Construct {
  /** The resource that exists once the declarations do. */
  public readonly declared: ITerraformDependable;

  public constructor(scope: Construct, id: string, props: ManagementDeployProps) {
    super(scope, id);
    const { name, urls, user, password, authority, serverName, declarations, after = [] } = props;
    // Two states may have stacks with the same name, so only an id from the state identifies whose
    // declarations these are.
    const owner = new TerraformData(this, 'owner', {});
    const request: RequestFile<ManagedDeclarations> = new RequestFile(
      this,
      'request-file',
      declarations,
      ({ document, secrets }): ManagementRequest => ({
        name,
        owner: owner.id,
        urls,
        user,
        password: request.secret(password),
        ...defined({ certificateAuthority: authority, serverName }),
        timeoutSeconds: props.timeoutSeconds ?? TIMEOUT_SECONDS,
        definitions: definitionsFile(document).text,
        secrets: secrets.map((each) => ({ name: each.name, value: request.secret(each.secret) })),
      }),
    );
    const secrets = (): readonly NamedSecret[] => declarations().secrets;
    const digest = secretsDigest(this, 'secrets-digest', secrets);
    const produce = (): object => ({
      follows: digest.id,
      owner: owner.id,
      urls,
      definitions: shown(declarations().document),
    });
    const declared = new TerraformData(this, 'declarations', {
      triggersReplace: Lazy.anyValue({ produce }),
      dependsOn: dependsOn(this, after),
      provisioners: [new AgentProgram(this, 'agent', 'rabbitmq').onCreate('declare', request.withValues())],
    });
    new SecretConditions(this, 'secret-conditions', declared, secrets);
    this.declared = declared;
  }
}

/** Returns the definitions as a plan shows them: one string, or many items by name. */
function shown(document: DefinitionsDocument): unknown {
  const { text, shownAs } = definitionsFile(document);
  if (shownAs === undefined) return terraformText(text);
  return Object.fromEntries(
    Object.entries(shownAs).map(([name, item]) => [terraformText(name), terraformText(item)]),
  );
}
