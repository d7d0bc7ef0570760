import { Lazy, LocalExecProvisioner } from 'cdktf';
import { Construct } from 'constructs';
import { isEntryFor } from '../../core/model/deployment/confirmation';
import { GroupSpec, storesData } from '../../core/model/hosts/host';
import { shortDigest } from '../../core/model/text/digest';
import { TerraformData } from '../../core/terraform/blocks/terraform-data';
import { terraformText } from '../../core/terraform/expressions/text';
import { triggerWhile } from '../../core/terraform/expressions/trigger';
import { StackConfirmations } from '../../core/terraform/guards/confirmation';
import { HAS_SERVED, HEALTH_RECORD } from '../../core/terraform/guards/guard-names';
import { ClusterInput } from '../agent/input';
import { ComputedValue, InputTemplate } from './input-template';
import { checkWrites } from './write-check';

const PLAN_TIME = '${plantimestamp()}';
const ONCE = { lifecycle: { ignoreChanges: ['input', 'triggers_replace'] } };

/**
 * Records in the state whether a cluster has ever been healthy.
 *
 * A roll-out cannot refer to a record that comes after it. So the usual roll-out never starts a cluster on
 * empty disks by itself. That is left to steps before it, which Terraform repeats until they succeed:
 * - `bootstrap` does the first roll-out.
 * - `Served` is the record. A killed Terraform may have stored `bootstrap` before its provisioner ended, so
 *   this step repeats the roll-out if `bootstrap` is from an earlier plan.
 * - One step for each `startEmpty` confirmation in the code.
 * - `start-empty` does that for the variable. It keeps the last entry, so that a repeated one confirms
 * nothing.
 *
 * A group without data gets only `first-deploy`.
 *
 * A failed first deploy can therefore be repeated without a confirmation, unless a killed Terraform has
 * stored both `bootstrap` and `Served` before any disk got an id.
 */
export class ClusterRecord {
  /** Comes before every roll-out, and keeps the time of the first plan. */
  public readonly firstDeploy: TerraformData;
  /**
   * A bare expression that the plan knows. It is false until the cluster has been healthy, or in the first
   * plan of a group without data. The provisioner of the record's own steps must not refer to it.
   */
  public readonly isDeployed: string;
  /** A token for a bare expression, which is true in a plan that may start the cluster empty. */
  public readonly confirmsEmptyStart = Lazy.stringValue({
    produce: () => `(${['false', ...this.listEmptyStartConditions()].join(' || ')})`,
  });
  /** Part of the input of the roll-out's agent. */
  public readonly input: InputTemplate = {};
  /** Triggers that start the roll-out when the cluster is to start empty. */
  public readonly triggers: Readonly<Record<string, string>> = {};
  private readonly name: string;
  private readonly last: TerraformData;
  private readonly emptyStarts: TerraformData[] = [];

  /**
   * @param rollOut returns a provisioner that rolls the group out, with `input` added to its own
   * @param group is the scope of the resource `Served`
   */
  public constructor(
    private readonly scope: Construct,
    { name, hosts }: GroupSpec,
    rollOut: (input: InputTemplate) => LocalExecProvisioner,
    group = scope,
  ) {
    this.name = name;
    const confirmations = StackConfirmations.of(scope);
    this.firstDeploy = new TerraformData(scope, 'first-deploy', {
      ...ONCE,
      input: PLAN_TIME,
      triggersReplace: 'bootstrap',
    });
    const { address: first } = this.firstDeploy;
    if (!storesData(hosts)) {
      this.isDeployed = `(${first}.input != plantimestamp())`;
      this.input = { cluster: { isNew: ComputedValue.fromExpression(`!${this.isDeployed}`) } };
      this.last = this.firstDeploy;
      return;
    }
    const inputOf = (isSkipped: string, more: Partial<ClusterInput> = {}): InputTemplate => ({
      cluster: {
        createdAt: ComputedValue.fromExpression(`${first}.output`),
        isSkipped: ComputedValue.fromExpression(isSkipped),
        ...more,
      },
    });
    // Release 0.4.0 stored `first-deploy` without a trigger. Its clusters count as having been healthy.
    const isUpgraded = `${first}.triggers_replace == null`;
    const bootstrap = new TerraformData(scope, 'bootstrap', {
      ...ONCE,
      input: PLAN_TIME,
      dependsOn: [this.firstDeploy],
      provisioners: [rollOut(inputOf(isUpgraded, { isNew: true }))],
    });
    const served = new TerraformData(group, HEALTH_RECORD, {
      ...ONCE,
      input: { [HAS_SERVED]: PLAN_TIME },
      dependsOn: [bootstrap],
      provisioners: [
        rollOut(inputOf(`${isUpgraded} || ${bootstrap.address}.input == plantimestamp()`, { isNew: true })),
      ],
    });
    this.isDeployed = `(${isUpgraded} || ${served.address}.input.${HAS_SERVED} != plantimestamp())`;
    this.last = served;
    this.input = inputOf(`!${this.isDeployed}`);
    const startEmpty = (): LocalExecProvisioner =>
      rollOut(inputOf(`!${this.isDeployed}`, { startsEmpty: true }));
    const inVariable = confirmations.listInVariable('startEmpty').findLast((each) => isEntryFor(each, name));
    const ofVariable = new TerraformData(scope, 'start-empty', {
      ...ONCE,
      input: { plannedAt: PLAN_TIME },
      dependsOn: [served],
      ...(inVariable !== undefined && {
        triggersReplace: terraformText(inVariable),
        lifecycle: { ignoreChanges: ['input'] },
        provisioners: [startEmpty()],
      }),
    });
    if (inVariable !== undefined) this.emptyStarts.push(ofVariable);
    confirmations.watchCode('startEmpty', (entry) => {
      if (!isEntryFor(entry, name)) return;
      const step = new TerraformData(scope, `start-empty-${shortDigest(entry)}`, {
        ...ONCE,
        input: { confirmation: terraformText(entry), plannedAt: PLAN_TIME },
        dependsOn: [served, ...this.emptyStarts],
        provisioners: [startEmpty()],
      });
      this.emptyStarts.push(step);
    });
    this.triggers = { 'starts empty if its data is lost': this.triggerWhileStartingEmpty() };
  }

  /** Puts the record's steps between `rollOut` and its dependencies, and the check of writes after it. */
  public comeJustBefore(rollOut: TerraformData): void {
    const produce = (): unknown => rollOut.dependsOn?.filter((each) => each !== this.last.address);
    this.firstDeploy.addOverride('depends_on', Lazy.anyValue({ produce }));
    rollOut.addDependency(this.last);
    checkWrites(this.scope, this.name, rollOut);
  }

  /** Returns a trigger that is unknown in a plan that may start the cluster empty. */
  private triggerWhileStartingEmpty(): string {
    return Lazy.stringValue({ produce: () => triggerWhile(this.listEmptyStartConditions(), 'done') });
  }

  private listEmptyStartConditions(): readonly string[] {
    return this.emptyStarts.map(({ address }) => `${address}.input.plannedAt == plantimestamp()`);
  }
}
