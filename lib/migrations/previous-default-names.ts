/**
 * A state may have `<stack>-<construct id>` as the default name of a construct in a wrapper. Where another
 * name would replace a resource, these pins reject the plan and print the name to set. Shared machines have
 * their own record of their name, in every format.
 */
import { TerraformResource } from 'cdktf';
import { Construct, IConstruct } from 'constructs';
import { TerraformData } from '../core/terraform/blocks/terraform-data';
import { terraformLiteral, terraformText } from '../core/terraform/expressions/text';
import { idOf, stackNameOf } from '../core/terraform/names/addresses';
import { defaultName } from '../core/terraform/names/default-names';

/** Returns the default name that omits the wrappers of `construct`, if it has any. */
export function findPreviousName(construct: IConstruct): string | undefined {
  const previous = `${stackNameOf(construct)}-${idOf(construct)}`;
  return previous === defaultName(construct) ? undefined : previous;
}

/**
 * Pins the default name of a Docker network.
 * @param record keeps the first name as its input. Up to format 4, it has none
 */
export function pinNetworkName(platform: Construct, record: TerraformData): void {
  const previous = findPreviousName(platform);
  if (previous === undefined) return;
  const name = defaultName(platform);
  const deployed = `coalesce(self.input, ${terraformLiteral(previous)})`;
  requireName(record, deployed, name, [
    `The Docker network of ${platform.node.path} would be renamed to ${name}, which would lose its containers and volumes. Set networkName: '`,
    "' on that platform, and give no other platform this name.",
  ]);
}

/** Pins the default name of the contact group of `alarms`, from which the names of its contacts follow. */
export function pinContactGroupName(alarms: Construct, group: TerraformResource): void {
  if (findPreviousName(alarms) === undefined) return;
  const name = defaultName(alarms);
  // The postcondition then sees the deployed name instead of the planned one.
  group.addOverride('lifecycle.ignore_changes', ['alarm_contact_group_name']);
  requireName(group, 'self.alarm_contact_group_name', name, [
    `The contact group of ${alarms.node.path} would be renamed to ${name}, which would replace its contacts. ` +
      "They would get no alarms until they confirm their addresses again. Set name: '",
    "' on those alarms.",
  ]);
}

/** Rejects a plan in which the expression `deployed` is not `name`. `texts` enclose its value. */
function requireName(
  resource: TerraformResource,
  deployed: string,
  name: string,
  texts: readonly [before: string, after: string],
): void {
  resource.addOverride('lifecycle.postcondition', [
    {
      condition: `\${${deployed} == ${terraformLiteral(name)}}`,
      error_message: texts.map((text) => terraformText(text)).join(`\${${deployed}}`),
    },
  ]);
}
