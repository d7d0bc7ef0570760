import { TerraformStack } from 'cdktf';
import { IConstruct } from 'constructs';
import { ErrorSubject, ValidationError } from '../core/model/errors';
import { assertIdentifiers } from '../core/terraform/identifiers';
import { isUnresolved } from '../core/model/unresolved';

/** Form of the names of what belongs to a VPC, see "CreateVpc", "CreateHaVip" and "CreateVpcPeerConnection" in its API reference. */
const FORM = /^(?!https?:\/\/).{1,128}$/su;

/**
 * `name` with `suffix`, as a part of a VPC is named.
 * @throws ValidationError when the cloud does not take it; what is not known at synth is not checked
 */
export function resourceName(subject: ErrorSubject, name: string, suffix = ''): string {
  assertIdentifiers(subject, { name });
  const full = `${name}${suffix}`;
  if (isUnresolved(full) || FORM.test(full)) return full;
  const added = suffix === '' ? '' : ` with ${suffix} at its end`;
  throw new ValidationError(
    subject,
    `name must have 1 to 128 characters${added} and not begin with http:// or https://, got "${full}": choose another name`,
  );
}

/** Returns the name of a resource whose props give none: `<stack>-<construct id>`. */
export function defaultName(scope: IConstruct, id: string): string {
  return `${TerraformStack.of(scope).node.id}-${id}`;
}

/** Turns `text` into a part of a construct id. Dots become hyphens, since Terraform's names would drop them. */
export function idPart(text: string): string {
  return text
    .split(/[^\w-]+/)
    .filter((word) => word !== '')
    .join('-');
}
