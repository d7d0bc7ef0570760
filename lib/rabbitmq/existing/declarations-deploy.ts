import { ITerraformDependable, Lazy, TerraformStack } from 'cdktf';
import { Construct } from 'constructs';
import { omitUndefined } from '../../core/model/options/options';
import { NamedSecret } from '../../core/model/secrets/secret';
import { dependsOn, shareDependency } from '../../core/terraform/blocks/dependencies';
import { TerraformData } from '../../core/terraform/blocks/terraform-data';
import { terraformText } from '../../core/terraform/expressions/text';
import { AgentProgram } from '../../rollout/delivery/agent-program';
import { InputTemplate } from '../../rollout/delivery/input-template';
import { RequestFile } from '../../rollout/delivery/request-file';
import { listDeclaredSecrets } from '../../rollout/delivery/secret-list';
import { renderSecretTimes } from '../../rollout/delivery/secret-times';
import { SecretConditions, secretsDigest } from '../../rollout/delivery/secrets';
import { summariseDeclarations } from '../../rollout/delivery/summary-lines';
import { DeclarationsInput, DeclarationsRequest, ManagementRequest, PlatformRequest } from '../agent/request';
import { DefinitionsDocument } from '../config/definitions';
import { Owner, registerOwner, renderOtherStacks } from '../other-stacks';
import { definitionsFile } from '../service/cluster-files';
import { ManagedDeclarations } from './managed-declarations';

/** Settings of a `DeclarationsDeploy`. */
export interface DeclarationsDeployProps {
  /** Name of the cluster in messages. */
  readonly name: string;
  /** Identifies the cluster among those of the app. */
  readonly target: Omit<Owner, 'document'>;
  /** Called at synth. Returns the same object until a declaration is added. */
  readonly declarations: () => ManagedDeclarations;
}

/** The members of a request that say how to reach the brokers. */
type Transport =
  | Omit<ManagementRequest, keyof DeclarationsRequest>
  | Omit<PlatformRequest, keyof DeclarationsRequest>;

/** Applies declarations whenever they or their secrets change. A subclass says how to reach the brokers. */
export abstract class DeclarationsDeploy extends Construct {
  /** Two states may have stacks with the same name, so only an id from the state identifies a stack. */
  protected readonly owner = new TerraformData(this, 'owner', {});
  protected readonly agent = new AgentProgram(this, 'agent', 'rabbitmq');

  protected constructor(
    scope: Construct,
    id: string,
    private readonly props: DeclarationsDeployProps,
  ) {
    super(scope, id);
    registerOwner(this, { ...props.target, document: () => props.declarations().document });
  }

  /** @param transport is called at synth */
  protected createRequest(
    transport: (request: Pick<RequestFile, 'secret'>) => Transport,
  ): RequestFile<ManagedDeclarations> {
    const request: RequestFile<ManagedDeclarations> = new RequestFile(
      this,
      'request-file',
      this.props.declarations,
      ({ document, secrets }): DeclarationsRequest => ({
        name: this.props.name,
        stack: TerraformStack.of(this).node.id,
        ...transport(request),
        definitions: definitionsFile(document).text,
        ...omitUndefined({
          otherStacks: renderOtherStacks(this),
          secretTimes: renderSecretTimes(TerraformStack.of(this), secrets),
        }),
        secrets: secrets.map((each) => ({ name: each.name, value: request.secret(each.secret) })),
      }),
    );
    return request;
  }

  /** Creates the resource that runs the agent. A change of `triggers` runs it again. */
  protected createStep(
    request: RequestFile<ManagedDeclarations>,
    triggers: object,
    after: readonly ITerraformDependable[],
    input: InputTemplate<DeclarationsInput> = {},
  ): TerraformData {
    const { declarations } = this.props;
    const secrets = (): readonly NamedSecret[] => declarations().secrets;
    const digest = secretsDigest(this, 'secrets-digest', secrets);
    const produce = (): object => ({
      follows: digest.id,
      owner: this.owner.id,
      ...triggers,
      definitions: renderDefinitionsForPlan(declarations().document),
    });
    const step = new TerraformData(this, 'declarations', {
      triggersReplace: Lazy.anyValue({ produce }),
      dependsOn: dependsOn(this, after),
      provisioners: [this.agent.onCreate('declare', { request: request.path, ...input }, request.values)],
    });
    new SecretConditions(this, 'secret-conditions', step, secrets);
    listDeclaredSecrets(this, this.props.name, secrets);
    this.agent.onCommand('declarations', step, 'operate', () => request.forCommands());
    summariseDeclarations(step, this.props.name);
    return shareDependency(step);
  }
}

/** Returns the definitions as a plan shows them: one string, or many items by name. */
function renderDefinitionsForPlan(document: DefinitionsDocument): unknown {
  const { text, shownAs } = definitionsFile(document);
  if (shownAs === undefined) return terraformText(text);
  return Object.fromEntries(
    Object.entries(shownAs).map(([name, item]) => [terraformText(name), terraformText(item)]),
  );
}
