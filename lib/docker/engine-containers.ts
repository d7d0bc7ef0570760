import { ITerraformDependable, TerraformDataSource, TerraformProvider } from 'cdktf';
import { Construct } from 'constructs';

/**
 * The data source `docker_containers`: the engine's containers at plan time.
 * It came with provider 4.1, and the bindings are older.
 */
export class EngineContainers extends TerraformDataSource {
  /** @param preflight runs first and explains engine problems, since cdktf shows no error of a plan */
  public constructor(
    scope: Construct,
    id: string,
    provider: TerraformProvider,
    preflight: ITerraformDependable,
  ) {
    super(scope, id, {
      terraformResourceType: 'docker_containers',
      terraformGeneratorMetadata: { providerName: 'docker' },
      provider,
      dependsOn: [preflight],
    });
  }

  /**
   * Returns a trigger that is unknown in the plan while one of `containers` is down or `unfinished` exists.
   * It always resolves to the same text, so the next plan is empty.
   * @param unfinished name of a container that exists, running or not, while work remains
   */
  public triggerWhileMissing(containers: readonly string[], unfinished: string): string {
    const found = `data.${this.terraformResourceType}.${this.friendlyUniqueId}.containers`;
    const done = `!contains(flatten(${found}[*].names), "/${unfinished}")`;
    const atWork = `flatten([for each in ${found} : each.names if contains(["running", "restarting", "paused"], each.state)])`;
    const all = `alltrue([for name in ${JSON.stringify(containers)} : contains(${atWork}, "/\${name}")])`;
    // `timestamp()` is unknown during a plan.
    return `\${${all} && ${done} ? "there" : (timestamp() == "" ? "" : "there")}`;
  }
}
