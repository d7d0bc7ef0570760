import { DeclaredService } from '../agent/container-service';
import { HostSpec } from '../../core/model/host';
import { ServiceSecret, ServiceSpec } from '../../core/model/service';
import { deliveredFiles, digestOf, scriptDigests } from '../../core/node/bundle';

/** `service` of `host` as the agent gets it, but for its texts. */
export function declaredService(host: HostSpec, service: ServiceSpec): DeclaredService {
  const effects = new Map(service.files.map(({ path, onChange }) => [path, onChange]));
  return {
    name: service.name,
    files: deliveredFiles(host, service).map(({ path, deliveredTo }) => ({
      path,
      deliveredTo,
      effect: effects.get(path) ?? 'none',
    })),
    scripts: scriptDigests(service),
    secrets: Object.fromEntries(
      secretsWithValue(service).map(({ name, onChange = 'none' }) => [name, onChange]),
    ),
    operations: service.operations,
  };
}

/** Secrets of `service` that Terraform knows, and no machine fetches. */
export function secretsWithValue({ secrets }: ServiceSpec): readonly ServiceSecret[] {
  return secrets.filter(({ secret }) => secret.reference === undefined);
}

/** Texts of all scripts of `services` by digest. */
export function scriptTexts(services: readonly ServiceSpec[]): Readonly<Record<string, string>> {
  const scripts = services.flatMap((service) => service.scripts);
  return Object.fromEntries(scripts.map(({ text }) => [digestOf(text), text]));
}
