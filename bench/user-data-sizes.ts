/** Measures the size of the user data of each `prod` instance, as Terraform passes it to the provider. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { AlicloudProvider, startAlicloudProvider } from '../simulator/lib';
import { withoutCommands } from '../test/e2e/support/resources-alone';
import { TerraformFolder } from '../test/e2e/support/terraform';
import { prodFile } from '../test/stacks/prod-file';
import { BenchError, must } from './command';

const FRONT_ENDS = ['slb', 'nlb', 'haproxy-keepalived'];

/** The user data sizes for one role with one front end. */
export interface UserDataSizes {
  readonly role: string;
  readonly frontEnd: string;
  /** One size per instance, before Base64 encoding. */
  readonly bytes: readonly number[];
}

/**
 * Applies `prod` with each front end against the simulated provider.
 * @param program the program that synthesises the stack
 * @param directory the working directory of that program
 * @throws BenchError when Terraform fails
 */
export async function userDataSizes(program: string, directory: string): Promise<UserDataSizes[]> {
  const sizes: UserDataSizes[] = [];
  for (const frontEnd of FRONT_ENDS) {
    const { clusters } = prodFile({ frontEnd }) as { readonly clusters: object };
    await must(process.execPath, [program], {
      cwd: directory,
      env: { BROKERS_PROD_CLUSTERS: JSON.stringify(clusters) },
    });
    const text = readFileSync(join(directory, 'cdktf.out/stacks/prod/cdk.tf.json'), 'utf8');
    const configuration = JSON.parse(text) as { readonly terraform: object };
    // The state is not needed and contains secrets. Without a backend, it is deleted with the folder.
    const terraform = { ...configuration.terraform, backend: undefined };
    sizes.push(...(await appliedSizes({ ...configuration, terraform }, frontEnd)));
  }
  return sizes;
}

async function appliedSizes(configuration: object, frontEnd: string): Promise<UserDataSizes[]> {
  const provider = await startAlicloudProvider();
  const folder = new TerraformFolder();
  try {
    folder.write(withoutCommands(configuration));
    const { code, output } = await folder.apply(provider.environment);
    if (code !== 0) throw new BenchError(`prod behind ${frontEnd} could not be applied:\n${output}`);
    const byRole = sizesByRole(provider);
    return [...byRole].map(([role, bytes]) => ({ role, frontEnd, bytes }));
  } finally {
    folder.remove();
    provider.stop();
  }
}

/** Instances are called `prod-<role>-<number>`. */
function sizesByRole(provider: AlicloudProvider): Map<string, number[]> {
  const sizes = new Map<string, number[]>();
  for (const { values } of provider.resources('alicloud_instance')) {
    const { instance_name: name, user_data: encoded } = values as Readonly<Record<string, string>>;
    const role = name?.split('-').at(-2) ?? '';
    sizes.set(role, [...(sizes.get(role) ?? []), Buffer.from(encoded ?? '', 'base64').length]);
  }
  return sizes;
}
