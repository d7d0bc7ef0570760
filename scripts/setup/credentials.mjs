// Provides Alibaba Cloud credentials under all the variable names that the installed programs read.

/**
 * Maps the newer names, which only the provider and Terraform 1.12 or later read, to the older names, which
 * the OSS state backend also reads.
 */
const NAMES = {
  ALIBABA_CLOUD_ACCESS_KEY_ID: 'ALICLOUD_ACCESS_KEY',
  ALIBABA_CLOUD_ACCESS_KEY_SECRET: 'ALICLOUD_SECRET_KEY',
  ALIBABA_CLOUD_SECURITY_TOKEN: 'ALICLOUD_SECURITY_TOKEN',
  ALIBABA_CLOUD_ECS_METADATA: 'ALICLOUD_ECS_ROLE_NAME',
  ALIBABA_CLOUD_CREDENTIALS_FILE: 'ALICLOUD_SHARED_CREDENTIALS_FILE',
  ALIBABA_CLOUD_PROFILE: 'ALICLOUD_PROFILE',
};

/**
 * Returns the variables to add to `environment`. An older name that is set is kept: the provider prefers it
 * too.
 */
export function credentialsByOldNames(environment) {
  const given = Object.entries(NAMES).filter(([name, old]) => environment[name] && !environment[old]);
  return Object.fromEntries(given.map(([name, old]) => [old, environment[name]]));
}
