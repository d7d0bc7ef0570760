/** The version of what a deploy stores in the state and on the hosts. */

/** Raise it in a release whose deployments the previous release would damage. */
export const DEPLOYMENT_FORMAT = 7;

/** Has an instance for each format that a deployment has reached, with that number as its input. */
export const FORMAT_GUARD = 'deploymentFormat';

/** States of earlier formats have no record. */
const FIRST_RECORDED_FORMAT = 6;

/** A resource in a state file, as far as the format is concerned. */
export interface FormatResource {
  readonly type: string;
  readonly name: string;
  readonly instances: readonly { readonly attributes: { readonly input?: { value: unknown } | null } }[];
}

/** Lists the instance keys of the guard in a deployment of `format`. */
export function listFormats(format = DEPLOYMENT_FORMAT): readonly string[] {
  return Array.from({ length: format - FIRST_RECORDED_FORMAT + 1 }, (_, index) =>
    String(FIRST_RECORDED_FORMAT + index),
  );
}

/** Says why this release must not change a deployment with the state `resources`, if it must not. */
export function checkFormat(stack: string, resources: readonly FormatResource[]): string | undefined {
  const formats = resources
    .filter(({ type, name }) => type === 'terraform_data' && name.replace(/Above\d+$/, '') === FORMAT_GUARD)
    .flatMap(({ instances }) => instances.map(({ attributes }) => Number(attributes.input?.value)));
  const deployed = Math.max(...formats);
  return deployed > DEPLOYMENT_FORMAT ? explainNewerFormat(`Stack ${stack}`, String(deployed)) : undefined;
}

export function explainNewerFormat(subject: string, deployed: string, supported = DEPLOYMENT_FORMAT): string {
  return (
    `${subject} was deployed in format ${deployed}, but this release of cdktf-brokers supports only up to format ${supported}. ` +
    'Upgrade cdktf-brokers to the release that last deployed it, or a newer one.'
  );
}
