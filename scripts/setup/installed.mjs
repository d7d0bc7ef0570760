// Whether node_modules matches the lockfile. File dates are no help, because a checkout resets them.

/** These entries only list dependencies, which have entries of their own. */
const MANIFESTS = ['', 'tools', 'node_modules/cdktf-brokers-tools'];

/**
 * Compares package-lock.json with the record that npm keeps in node_modules (both parsed). Optional packages
 * may be missing, because they are for other systems.
 */
export function isInstalled(lock, installed) {
  return Object.entries(lock.packages ?? {})
    .filter(([path]) => !MANIFESTS.includes(path))
    .every(([path, wanted]) => {
      const present = installed.packages?.[path];
      if (present === undefined) return wanted.optional === true || wanted.devOptional === true;
      return present.version === wanted.version && present.integrity === wanted.integrity;
    });
}
