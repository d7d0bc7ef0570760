/** Name of the container of a service: that of the host where it is the only one. */
export function containerName(
  host: { readonly name: string; readonly services: readonly unknown[] },
  service: { readonly name: string },
): string {
  return host.services.length > 1 ? `${host.name}-${service.name}` : host.name;
}

/** Names the containers of a host. Several services have one more, which holds their address. */
export function containerNames(host: {
  readonly name: string;
  readonly services: readonly { readonly name: string }[];
}): readonly string[] {
  return [...new Set([host.name, ...host.services.map((service) => containerName(host, service))])];
}

/**
 * Name of the container that stands for a roll-out of `group` that has not come to its end. It never runs. Terraform has a resource in
 * its state before the provisioner of that has ended: after a kill the engine alone knows.
 */
export function unfinishedName(group: string): string {
  return `${group}.roll-out`;
}

/** Name of the container that starts the services of `group` again with the engine, where a host has several. */
export function starterName(group: string): string {
  return `${group}.starter`;
}
