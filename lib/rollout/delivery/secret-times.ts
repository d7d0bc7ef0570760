/** Tells an agent when the generated secrets that it delivers got their values. */
import { Fn, TerraformStack } from 'cdktf';
import { NamedSecret } from '../../core/model/secrets/secret';
import { generatorOf } from '../../core/secret';
import { TerraformData } from '../../core/terraform/blocks/terraform-data';
import { stackNameOf } from '../../core/terraform/names/addresses';
import { oncePer } from '../../core/terraform/synth/synth-hook';
import { findKeyTime } from '../../core/tls/generated-tls';

/** Returns the `SecretTimes` as JSON with tokens, or undefined if no secret is generated. */
export function renderSecretTimes(
  stack: TerraformStack,
  secrets: readonly NamedSecret[],
): string | undefined {
  const resources = new Set(
    secrets.flatMap(({ secret }) => generatorOf(secret)?.resource ?? findKeyTime(secret) ?? []),
  );
  const members = [...resources].map((resource) =>
    resource.cdktfStack === stack
      ? `"${resource.friendlyUniqueId}":${encodeTimes(resource)}`
      : `"${resource.friendlyUniqueId} of stack ${stackNameOf(resource)}":${importTimes(resource)}`,
  );
  return members.length === 0 ? undefined : `{${members.sort().join(',')}}\n`;
}

/** All hosts share one token for each resource. */
const encodeTimes = oncePer((resource: TerraformData) => Fn.jsonencode(resource.input));

/** The other stack has no such output for a secret without times, or before its next deploy. */
const importTimes = oncePer((resource: TerraformData) =>
  String(Fn.nonsensitive(Fn.sensitive(Fn.try([encodeTimes(resource), 'null'])))),
);
