/**
 * Pins providers to the versions in `cdktf.json`. Terraform's lock file cannot do that: it is in the ignored
 * output folder, and with a mirror, its checksums are valid on one operating system only.
 *
 * OpenTofu also uses other addresses in that file.
 */
import { Annotations, TerraformStack } from 'cdktf';
import { PROVIDER_VERSIONS, REQUIRED_PROVIDERS } from '../../model/deployment/required-providers';
import { ValidationError } from '../../model/errors';
import { hookSynth, oncePer, wrapMethod } from '../synth/synth-hook';
import { MIRROR_MANUAL } from './mirror-advice';
import { listProviders } from './providers';

const EXACT = /^\d+\.\d+\.\d+$/;
const MANUAL = 'node_modules/cdktf-brokers/docs/versions.md#provider-versions';

interface Configuration {
  readonly terraform?: { readonly required_providers?: Record<string, { version?: string }> };
}

/**
 * Puts each pinned version before the constraint of its provider, so that Terraform checks both. CDKTF reads
 * only the first number. Does nothing for a project without the context key.
 * @throws ValidationError unless the context has exact versions
 */
export const pinProviders = oncePer((stack: TerraformStack): void => {
  const context: unknown = stack.node.tryGetContext(PROVIDER_VERSIONS);
  if (context === undefined) return;
  const versions = parseVersions(stack, context);
  hookSynth(stack).before.add(() => {
    for (const name of Object.keys(REQUIRED_PROVIDERS)) {
      if (versions.has(name) || listProviders(stack, name).length === 0) continue;
      Annotations.of(stack).addWarning(
        `Another computer may get another version of the provider ${name}. Add its version to ` +
          `"${PROVIDER_VERSIONS}" in cdktf.json. See ${MANUAL}\n` +
          `If Terraform cannot download it, set a mirror. See ${MIRROR_MANUAL}`,
      );
    }
  });
  wrapMethod(stack, 'toTerraform', (original) => () => {
    const configuration = original() as Configuration;
    for (const [name, provider] of Object.entries(configuration.terraform?.required_providers ?? {}))
      if (versions.has(name))
        provider.version = [versions.get(name), provider.version].filter(Boolean).join(', ');
    return configuration;
  });
});

function parseVersions(stack: TerraformStack, context: unknown): ReadonlyMap<string, string> {
  if (typeof context === 'object' && context !== null && !Array.isArray(context)) {
    const entries = Object.entries(context).map(([name, version]) => [name, String(version)] as const);
    if (entries.every(([name, version]) => /^[\w-]+$/.test(name) && EXACT.test(version)))
      return new Map(entries);
  }
  throw new ValidationError(
    stack,
    `"${PROVIDER_VERSIONS}" in cdktf.json must map provider names to exact versions, got ` +
      `${JSON.stringify(context)}: write e.g. { "docker": "4.2.0" }`,
  );
}
