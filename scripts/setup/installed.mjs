// Whether node_modules matches the lockfile. File dates are no help, because a checkout resets them.

/**
 * Compares package-lock.json with the record that npm keeps in node_modules (both parsed). Optional packages
 * may be missing, because they are for other systems.
 */
export function isInstalled(lock, installed) {
  return Object.entries(lock.packages ?? {})
    .filter(([path]) => path !== '')
    .every(([path, wanted]) => {
      const present = installed.packages?.[path];
      if (present === undefined) return wanted.optional === true || wanted.devOptional === true;
      return present.version === wanted.version && present.integrity === wanted.integrity;
    });
}
