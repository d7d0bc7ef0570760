import { IResolveContext, ITerraformDependable, Lazy, TerraformStack } from 'cdktf';
import { Construct } from 'constructs';
import { omitUndefined } from '../../core/model/options/options';
import { NamedSecret } from '../../core/model/secrets/secret';
import { shortDigest } from '../../core/model/text/digest';
import { dependsOn, shareDependency } from '../../core/terraform/blocks/dependencies';
import { TerraformData } from '../../core/terraform/blocks/terraform-data';
import { terraformText } from '../../core/terraform/expressions/text';
import { AgentProgram } from '../../rollout/delivery/agent-program';
import { EFFECTS } from '../../rollout/delivery/effects';
import { InputTemplate } from '../../rollout/delivery/input-template';
import { RequestFile } from '../../rollout/delivery/request-file';
import { listDeclaredSecrets } from '../../rollout/delivery/secret-list';
import { renderSecretTimes } from '../../rollout/delivery/secret-times';
import { SecretConditions } from '../../rollout/delivery/secrets';
import { showFile } from '../../rollout/delivery/shown-files';
import { renderRevision, renderSecretsDiff } from '../../rollout/delivery/shown-group';
import { layOutDiff, listDiffEntries } from '../../rollout/delivery/shown-texts';
import { DeclarationsInput, DeclarationsRequest, ManagementRequest, PlatformRequest } from '../agent/request';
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
    const produce = (context: IResolveContext): object => {
      const { name } = this.props;
      const definitions = definitionsFile(declarations().document);
      const values = [
        ...listDiffEntries(EFFECTS.noRestart, showFile(definitions)),
        ...renderSecretsDiff(context, EFFECTS.noRestart, secrets()),
      ];
      return {
        name: terraformText(`declarations on ${name}`),
        ...renderRevision(shortDigest(String(context.resolve(definitions.text))), []),
        owner: this.owner.id,
        ...triggers,
        ...layOutDiff(context, [{ title: name, hosts: [{ name, address: name, values }] }]),
      };
    };
    const step = new TerraformData(this, 'declarations', {
      triggersReplace: Lazy.anyValue({ produce }),
      dependsOn: dependsOn(this, after),
      provisioners: [this.agent.onCreate('declare', { request: request.path, ...input }, request.values)],
    });
    new SecretConditions(this, 'secret-conditions', step, secrets);
    listDeclaredSecrets(this, this.props.name, secrets);
    this.agent.onCommand('declarations', step, 'operate', () => request.forCommands());
    return shareDependency(step);
  }
}
