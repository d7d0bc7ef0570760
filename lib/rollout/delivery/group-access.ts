/** Lets another stack run commands on the hosts of a group, with the agent that deploys the group. */
import { Fn, ITerraformDependable, Lazy, TerraformLocal, TerraformStack, Token } from 'cdktf';
import { Construct } from 'constructs';
import { isUnresolved } from '../../core/model/options/unresolved';
import { TerraformData } from '../../core/terraform/blocks/terraform-data';
import { jsonWithTokens } from '../../core/terraform/expressions/json';
import { terraformText, TOKEN } from '../../core/terraform/expressions/text';
import { DeclaredGroup, UNKNOWN } from '../agent/request';
import { RequestFile } from './request-file';

const byReady = new WeakMap<ITerraformDependable, GroupAccess>();

/** How to reach the hosts of one group. Nothing in it is secret. */
export class GroupAccess {
  /** @param platform folder of the platform in this library */
  public static register(ready: TerraformData, platform: string, request: RequestFile): void {
    byReady.set(ready, new GroupAccess(ready, platform, request));
  }

  /** Returns undefined for a group that no agent deploys. */
  public static of(ready: ITerraformDependable): GroupAccess | undefined {
    return byReady.get(ready);
  }

  private local: TerraformLocal | undefined;

  private constructor(
    private readonly ready: TerraformData,
    public readonly platform: string,
    private readonly request: RequestFile,
  ) {}

  /** Returns the group's request without the values that only Terraform knows. Call it at synth. */
  public describeGroup(): DeclaredGroup {
    const text = JSON.stringify(this.outline(), (_, value: unknown) => {
      if (typeof value === 'string') return value.replace(TOKEN, UNKNOWN);
      return typeof value === 'number' && isUnresolved(value) ? undefined : value;
    });
    return JSON.parse(text) as DeclaredGroup;
  }

  /**
   * Returns a token for JSON with the members of the request that only Terraform knows, such as a role. It
   * changes with each roll-out, and is an empty object while the group's stack is not deployed.
   */
  public exportValues(): string {
    this.local ??= this.createLocal(this.ready, this.ready.id);
    return readLocal(this.local);
  }

  /** Like `exportValues`, but the plan of `scope` knows the result even if it includes a roll-out. */
  public exportValuesForPlan(scope: Construct): string {
    if (TerraformStack.of(scope) !== this.ready.cdktfStack) return this.exportValues();
    return readLocal(this.createLocal(scope, ''));
  }

  private createLocal(scope: Construct, rollOut: string): TerraformLocal {
    const produce = (): string => {
      const { hosts: _, ...members } = this.outline();
      const unknown = Object.entries(members).filter((member) => isUnresolved(JSON.stringify(member)));
      return terraformText(jsonWithTokens(JSON.stringify({ ...Object.fromEntries(unknown), rollOut })));
    };
    return new TerraformLocal(scope, 'access', Lazy.stringValue({ produce }));
  }

  /** Leaves out the files and secrets that a roll-out delivers. */
  private outline(): DeclaredGroup {
    const { operator: _, backup: __, hosts, ...group } = this.request.describe() as DeclaredGroup;
    return {
      ...group,
      hosts: hosts.map((host) => ({
        ...host,
        files: [],
        services: host.services.map((service) => ({
          ...service,
          files: [],
          secrets: [],
          otherStacks: undefined,
        })),
      })),
    };
  }
}

function readLocal(local: TerraformLocal): string {
  // A sensitive value would hide the agent's output.
  return Token.asString(Fn.nonsensitive(Fn.sensitive(Fn.try([local.asString, '{}']))));
}
