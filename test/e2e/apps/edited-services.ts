import { DockerPlatform } from '../../../lib';
import { GroupSpec, ServiceSpec } from '../../../lib/extend';

/** Modifies each service before any Docker platform places it, in ways that no construct offers. */
export function editServices(
  edit: (service: ServiceSpec, host: string) => ServiceSpec,
  placing: (platform: DockerPlatform) => void = () => undefined,
): void {
  // eslint-disable-next-line @typescript-eslint/unbound-method -- called with its `this` below
  const place = DockerPlatform.prototype.place;
  DockerPlatform.prototype.place = function (this: DockerPlatform, spec: () => GroupSpec, after) {
    placing(this);
    const edited = (): GroupSpec => {
      const group = spec();
      const hosts = group.hosts.map((host) => ({
        ...host,
        services: host.services.map((service) => edit(service, host.name)),
      }));
      return { ...group, hosts };
    };
    return place.call(this, edited, after);
  };
}

/** Rewrites the file that holds the user's own `rabbitmq.conf` lines, bypassing the checks at synth time. */
export function editUserLines(edit: (text: string) => string): void {
  editServices((service) => ({
    ...service,
    files: service.files.map((file) =>
      file.path.endsWith('-user.conf') ? { ...file, text: edit(file.text) } : file,
    ),
  }));
}
