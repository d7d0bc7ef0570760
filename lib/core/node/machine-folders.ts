/** Folder of what belongs to the machine and not to its containers. */
export const HOST_DIRECTORY = '/opt/brokers/host';

/** Folder where the disk of the data is mounted; `prepare` and `data-disk` know it. */
export const DATA_DIRECTORY = '/var/lib/brokers/data';

/** Names the updates that the system has; another name asks for those that there are by now, and for a boot. */
export const UPDATES = `${HOST_DIRECTORY}/updates`;

/**
 * Absolute path on a machine of what a container has at `path`, which is below `/etc/brokers` or `/opt/brokers`.
 * @param service name of the folder of the service, where the machine has several
 */
export function serviceFolder(path: string, service: string | undefined): string {
  if (service === undefined) return path;
  return path.replace(/^\/(?:etc|opt)\/brokers(?=\/|$)/, (folder) => `${folder}/services/${service}`);
}
