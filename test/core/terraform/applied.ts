import { TerraformFolder } from './folder';

/** The output `texts` of `configuration`, JSON without providers, as Terraform says it. */
export function applied(configuration: object): string[] {
  const folder = new TerraformFolder();
  try {
    folder.write(configuration);
    folder.apply();
    return folder.output('texts') as string[];
  } finally {
    folder.remove();
  }
}
