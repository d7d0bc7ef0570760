import { App, TerraformStack } from 'cdktf';
import { Images } from '../../lib/core/images';
import { GroupSpec, HostSpec } from '../../lib/core/model/hosts/host';
import { ServiceSpec } from '../../lib/core/model/hosts/service';
import { DockerPlatform } from '../../lib/docker/docker-platform';
import { synthWithRequests } from '../rollout/requests';

/** Synthesised resources by type and logical id. */
export type Resources = Record<string, Record<string, Record<string, unknown>>>;

export const IMAGES = { rabbitmq: 'rabbitmq:test', proxy: 'proxy:test' };

export function platformIn(stack: TerraformStack, subnet = '172.29.0.0/24'): DockerPlatform {
  return new DockerPlatform(stack, 'docker', { subnet, images: Images.onEngine(IMAGES) });
}

/** The platform that `platformIn` created in `stack`. */
export function platformOf(stack: TerraformStack): DockerPlatform {
  const found = stack.node.findChild('docker');
  if (!(found instanceof DockerPlatform)) throw new Error('the stack has no platform');
  return found;
}

export function host(
  name: string,
  { address = '172.29.0.11', ...overrides }: Partial<ServiceSpec> & { readonly address?: string } = {},
): HostSpec {
  return {
    name,
    address,
    services: [service(overrides)],
    aliases: [{ name, address: '172.29.0.11' }],
  };
}

export function service(overrides: Partial<ServiceSpec> = {}): ServiceSpec {
  return {
    name: 'app',
    software: {
      kind: 'rabbitmq',
      label: 'RabbitMQ',
      look: 'broker',
      version: '4.0',
      versionIsChecked: true,
    },
    command: ['/opt/brokers/bin/start'],
    environment: {},
    capabilities: ['CHOWN'],
    volumes: [{ name: 'data', mountPath: '/data' }],
    healthCheck: {
      command: ['true'],
      intervalSeconds: 5,
      timeoutSeconds: 2,
      retries: 3,
      startPeriodSeconds: 90,
    },
    stopTimeoutSeconds: 30,
    files: [
      { path: '/etc/app.conf', text: 'motd = ${x} %{y}\n', mode: '0644', owner: 'root', onChange: 'reload' },
    ],
    scripts: [{ name: 'start', text: '#!/bin/sh\n' }],
    secrets: [],
    ports: [],
    operations: { ready: ['ready'] },
    ...overrides,
  };
}

export function group(...hosts: readonly HostSpec[]): GroupSpec {
  return { name: 'app', hosts, readyTimeoutSeconds: 60, leaveCommand: ['leave'] };
}

export function stack(): TerraformStack {
  return new TerraformStack(new App(), 'stack');
}

export function resourcesOf(of: TerraformStack): Resources {
  return (JSON.parse(synthWithRequests(of)) as { resource: Resources }).resource;
}

/** The only resource of `type` whose logical id is `part`, or contains it. */
export function one(resources: Resources, type: string, part: string): Record<string, unknown> {
  const exact = resources[type]?.[part];
  if (exact !== undefined) return exact;
  const found = Object.entries(resources[type] ?? {}).filter(([id]) => id.includes(part));
  if (found.length !== 1) throw new Error(`${found.length} resources of type ${type} match ${part}`);
  return found[0]?.[1] ?? {};
}

/** Lists the names of the volumes of all Docker platforms. */
export function volumesIn(resources: Readonly<Record<string, object>>): readonly string[] {
  const steps = Object.values(resources['terraform_data'] ?? {}) as {
    triggers_replace?: { volumes?: object };
  }[];
  return steps.flatMap(({ triggers_replace: triggers }) => Object.keys(triggers?.volumes ?? {})).sort();
}

/** Address of the only `terraform_data` whose logical id contains `part`. */
export function addressOf(resources: Resources, part: string): string {
  const ids = Object.keys(resources['terraform_data'] ?? {}).filter((id) => id.includes(part));
  if (ids.length !== 1) throw new Error(`${ids.length} resources of type terraform_data match ${part}`);
  return `terraform_data.${ids[0] ?? ''}`;
}
