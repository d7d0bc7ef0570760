import { AssetType, LocalExecProvisioner, TerraformAsset, TerraformElement } from 'cdktf';
import { Construct } from 'constructs';
import { join } from 'node:path';
import { LIBRARY_FOLDER } from '../../core/folder';
import { listBesideStack } from '../../core/terraform/beside-stack';
import { MANIFEST, ManifestEntry } from '../status/manifest';

/** The agent of a platform. Synth copies it beside the stack, and Terraform runs it with Node.js. */
export class AgentProgram extends TerraformAsset {
  /** @param platform folder of the platform in this library */
  public constructor(
    scope: Construct,
    id: string,
    public readonly platform: string,
  ) {
    super(scope, id, { path: join(LIBRARY_FOLDER, platform, 'agent'), type: AssetType.DIRECTORY });
  }

  /**
   * Lists `action` in the manifest, for the commands of `cdktf-brokers`.
   * @param environment is called at synth, and must return no secret
   */
  public onCommand(
    kind: ManifestEntry['kind'],
    resource: TerraformElement,
    action: string,
    environment: () => Record<string, string>,
  ): void {
    listBesideStack(this, MANIFEST, (): readonly ManifestEntry[] => [
      {
        kind,
        resource: resource.friendlyUniqueId,
        program: `${this.path}/main.js`,
        action,
        environment: environment(),
      },
    ]);
  }

  /** Runs `action` when Terraform creates the resource. */
  public onCreate(action: string, environment: Record<string, string>): LocalExecProvisioner {
    return { type: 'local-exec', command: `node ${this.path}/main.js ${action}`, environment };
  }

  /**
   * Runs `action` when Terraform destroys or replaces the resource. `environment` may refer to `self` only.
   */
  public onDestroy(action: string, environment: Record<string, string>): LocalExecProvisioner {
    return { ...this.onCreate(action, environment), when: 'destroy' };
  }
}
