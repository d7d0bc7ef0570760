// Finds Terraform or OpenTofu for cdktf.
import { must, run, which } from './command.mjs';
import { SetupError, step } from './report.mjs';

/** Finds the program. Resolves to `{ binary, isTofu, env }`, where `env` makes cdktf use the same program. */
export async function findTerraform() {
  const named = process.env.TERRAFORM_BINARY_NAME;
  const binary = (named ? [named] : ['terraform', 'tofu']).find((name) => which(name) !== undefined);
  await step('Terraform', async () => {
    if (binary === undefined) {
      throw new SetupError(
        named
          ? `${named} (TERRAFORM_BINARY_NAME) is not on PATH: install it, or unset that variable.`
          : 'Neither terraform nor tofu is on PATH: install Terraform 1.7 or newer (https://developer.hashicorp.com/terraform/install) or OpenTofu 1.10 or newer (https://opentofu.org/docs/intro/install/).',
      );
    }
    const version = await must(binary, ['version'], `${binary} does not run: install it again`);
    const release = version.split('\n').find((line) => /^(Terraform|OpenTofu) v/.test(line)) ?? binary;
    assertRecent(release);
    return release;
  });
  const isTofu = (await run(binary, ['version'])).stdout.includes('OpenTofu');
  return { binary, isTofu, env: binary === 'terraform' ? {} : { TERRAFORM_BINARY_NAME: binary } };
}

/**
 * Rejects OpenTofu before 1.10. A stack's `required_version` would accept it, because Terraform 1.7 suffices.
 */
export function assertRecent(release) {
  if (/^OpenTofu v1\.\d\./.test(release))
    throw new SetupError(
      `The stacks need OpenTofu 1.10 or newer, got ${release}: install that, or Terraform 1.7 or newer.`,
    );
}
