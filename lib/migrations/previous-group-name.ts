import { TerraformElement, TerraformResource } from 'cdktf';
import { Construct } from 'constructs';
import { idsOf, logicalId } from '../core/terraform/names/addresses';
import { PreviousRuleName } from './previous-rule-name';

const ID = 'former-name';

/** A resource with its previous and its current name in Terraform. */
interface ResourceRename {
  readonly type: string;
  readonly from: string;
  readonly to: string;
}

/**
 * Writes `moved` blocks from a group's name in an earlier release to its current name, so that Terraform
 * keeps the group's machines, addresses and rules. The blocks do nothing if the state does not have the
 * previous name. They are omitted if another group of the platform now has that name. Only one group can
 * inherit it.
 */
export class PreviousGroupName extends TerraformElement {
  /**
   * @param group the group, whose construct id is its name
   * @param previous the group's previous name
   */
  public constructor(
    private readonly group: Construct,
    private readonly previous: string,
  ) {
    super(group, ID, 'moved');
  }

  public override toTerraform(): object {
    const groups = this.group.node.scope?.node.children ?? [];
    const heir = groups.find(({ node }) => node.tryFindChild(ID) !== undefined);
    if (heir !== this.group || groups.some(({ node }) => node.id === this.previous)) return {};
    const own = resourcesIn(this.group).map((resource) =>
      this.resolveRename(resource, this.idsBefore(resource)),
    );
    // Other firewalls name a rule after the group that the rule admits.
    const others = resourcesIn(this.cdktfStack).flatMap((resource) => {
      const named = own.find(({ to }) => resource.node.id.endsWith(`${to}-id`));
      if (named === undefined) return [];
      const id = resource.node.id.replace(named.to, named.from);
      return [this.resolveRename(resource, [...idsOf(resource).slice(0, -1), id])];
    });
    const moved = [...own, ...others].map(({ type, from, to }) => ({
      from: `${type}.${from}`,
      to: `${type}.${to}`,
    }));
    return { moved };
  }

  private resolveRename(resource: TerraformResource, before: readonly string[]): ResourceRename {
    const { terraformResourceType: type, friendlyUniqueId } = resource;
    // Terraform follows a chain of moves, but rejects two moves to one name.
    const next = PreviousRuleName.idsOf(resource);
    const to = next === undefined ? friendlyUniqueId : logicalId(this.cdktfStack, next);
    return { type, from: logicalId(this.cdktfStack, before), to };
  }

  /** Returns the previous construct ids of `resource`, with the group and its hosts renamed. */
  private idsBefore(resource: TerraformResource): readonly string[] {
    const { id } = this.group.node;
    const ids = PreviousRuleName.idsOf(resource) ?? idsOf(resource);
    const at = idsOf(this.group).length - 1;
    const host = new RegExp(`(^|-)${id}-(?=\\d+(?:-|$))`);
    const below = ids.slice(at + 1).map((each) => each.replace(host, `$1${this.previous}-`));
    return [...ids.slice(0, at), this.previous, ...below];
  }
}

function resourcesIn(scope: Construct): TerraformResource[] {
  return scope.node.findAll().filter((construct) => construct instanceof TerraformResource);
}
