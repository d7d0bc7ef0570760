import { TerraformElement, TerraformResource } from 'cdktf';
import { idsOf, logicalId } from '../core/terraform/names/addresses';

const ID = 'previous-name';

/**
 * Writes a `moved` block for a firewall rule whose peer is in another stack. Earlier releases omitted that
 * stack from the rule's name, and created only the first of the rules with one name.
 */
export class PreviousRuleName extends TerraformElement {
  /** Returns the construct ids from which `resource` is moved, if it is. */
  public static idsOf(resource: TerraformResource): readonly string[] | undefined {
    const own = resource.node.tryFindChild(ID);
    if (!(own instanceof PreviousRuleName) || own.namesake !== undefined) return undefined;
    const first = resource.node.scope?.node.children
      .map(({ node }) => node.tryFindChild(ID))
      .find((each) => each instanceof PreviousRuleName && each.previousId === own.previousId);
    return first === own ? [...idsOf(resource).slice(0, -1), own.previousId] : undefined;
  }

  public constructor(
    private readonly rule: TerraformResource,
    private readonly previousId: string,
  ) {
    super(rule, ID, 'moved');
  }

  public override toTerraform(): object {
    const { terraformResourceType: type, friendlyUniqueId: name } = this.rule;
    const { namesake } = this;
    // The state may have this rule under that name. It must then be revoked before it is created again.
    if (namesake !== undefined)
      return { resource: { [type]: { [name]: { depends_on: [`${type}.${namesake.friendlyUniqueId}`] } } } };
    const ids = PreviousRuleName.idsOf(this.rule);
    if (ids === undefined) return {};
    return { moved: [{ from: `${type}.${logicalId(this.cdktfStack, ids)}`, to: `${type}.${name}` }] };
  }

  /** The rule for a peer of this stack that has the previous name. */
  private get namesake(): TerraformResource | undefined {
    const found = this.rule.node.scope?.node.tryFindChild(this.previousId);
    return found instanceof TerraformResource ? found : undefined;
  }
}
