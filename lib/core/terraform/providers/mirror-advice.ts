export const MIRROR_MANUAL = 'node_modules/cdktf-brokers/docs/images.md#mirrors';

/** What to do about a provider that Terraform cannot download. */
export const MIRROR_ADVICE = `Make the provider's registry reachable, or set a mirror in ~/.terraformrc:

  provider_installation {
    network_mirror { url = "https://MIRROR/" }
  }

For the mirrors in China, and for a local folder, see ${MIRROR_MANUAL}`;

/** Appends the advice to the error output of `terraform init`, if it could not get a provider. */
export function addMirrorAdvice(output: string): string {
  const isDownload = /Failed to (?:query available|install|resolve) provider/.test(output);
  return isDownload ? `${output}\n\n${MIRROR_ADVICE}` : output;
}
