import { TerraformFolder } from './folder';

/** Applies `configuration`, which is JSON without providers, and returns its output `texts`. */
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
