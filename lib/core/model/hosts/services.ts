import { ErrorSubject, ValidationError } from '../errors';
import { assertServiceName } from '../network/names';
import { GroupSpec, HostSpec } from './host';
import { PortSpec, ServiceSpec } from './service';

/** A port with the service that listens on it. */
interface ListeningPort {
  readonly service: ServiceSpec;
  readonly port: PortSpec;
}

/** Adds up the MiB that `services` are given or known to need. */
export function memoryOf(services: readonly ServiceSpec[]): number {
  return services.reduce(
    (sum, { memoryMiB, reservedMemoryMiB, memoryShare }) =>
      sum + (memoryMiB ?? reservedMemoryMiB ?? memoryShare?.leastMiB ?? 0),
    0,
  );
}

/**
 * Checks the services of a group's hosts. Every platform needs this check.
 * @throws ValidationError for an unknown `commandService`, a host without services, an invalid or repeated
 *   service name, or overlapping ports on one host
 */
export function assertServices(
  subject: ErrorSubject,
  { hosts, commandService, limitSeconds }: GroupSpec,
): void {
  assertTimeLimits(subject, limitSeconds);
  const all = new Set(hosts.flatMap(({ services }) => services.map(({ name }) => name)));
  if (commandService !== undefined && !all.has(commandService))
    throw new ValidationError(
      subject,
      `commandService must name a service of the group, got ${commandService}: use ${[...all].join(', ')}`,
    );
  for (const host of hosts) {
    if (host.services.length === 0)
      throw new ValidationError(subject, `a host must have at least one service, got none on ${host.name}`);
    const names = host.services.map(({ name }) => name);
    for (const name of names) assertServiceName(subject, name);
    const twice = names.find((name, index) => names.indexOf(name) !== index);
    if (twice !== undefined)
      throw new ValidationError(
        subject,
        `services of one host must have different names, got ${twice} twice on ${host.name}: rename one`,
      );
    assertMain(subject, host);
    assertPorts(subject, host);
    if (host.services.some((service) => 'noNewPrivileges' in service))
      throw new ValidationError(
        subject,
        `no service can gain privileges, got noNewPrivileges on ${host.name}: remove it, and do what needs root before the service drops to its user`,
      );
    for (const { operations } of host.services) {
      assertTimeLimits(subject, operations.limitSeconds);
      for (const { pattern } of operations.failures ?? []) assertFailurePattern(subject, pattern);
    }
  }
}

function assertMain(subject: ErrorSubject, { name, services: [first, ...others] }: HostSpec): void {
  const late = others.find(({ isMain }) => isMain === true);
  if (late !== undefined) {
    throw new ValidationError(
      subject,
      `only the first service of a host can be main, got isMain for ${late.name} on ${name}: put it first`,
    );
  }
  const clash = others.find((other) => first?.volumes.some((volume) => volume.name === other.name));
  if (first?.isMain !== true || clash === undefined) return;
  throw new ValidationError(
    subject,
    `a service must not have the name of a volume of the main service, got ${clash.name} on ${name}: rename it`,
  );
}

function assertTimeLimits(
  subject: ErrorSubject,
  limits: Readonly<Partial<Record<string, number>>> = {},
): void {
  for (const [name, seconds] of Object.entries(limits)) {
    if (seconds === undefined || (Number.isInteger(seconds) && seconds > 0)) continue;
    throw new ValidationError(
      subject,
      `limitSeconds.${name} must be a whole number of at least 1, got ${seconds}`,
    );
  }
}

function assertFailurePattern(subject: ErrorSubject, pattern: string): void {
  try {
    if (new RegExp(pattern).source.includes('(?<reason>')) return;
  } catch {
    // The message below covers a syntax error, too.
  }
  throw new ValidationError(
    subject,
    `a failure pattern must be a regular expression with a group (?<reason>…), got ${pattern}`,
  );
}

function assertPorts(subject: ErrorSubject, { name, services }: HostSpec): void {
  const ports: readonly ListeningPort[] = services.flatMap((service) =>
    service.ports.map((port) => ({ service, port })),
  );
  for (const [index, one] of ports.entries()) {
    const other = ports.slice(index + 1).find((candidate) => collide(one, candidate));
    if (other === undefined) continue;
    throw new ValidationError(
      subject,
      `services of one host must listen on different ports, got ${describeListeningPort(one)} and ${describeListeningPort(other)} on ${name}: ` +
        'give one of them another port, or a host of its own',
    );
  }
}

/** Whether two services clash. One service may repeat a port for several audiences, and VRRP has no ports. */
function collide(one: ListeningPort, other: ListeningPort): boolean {
  return (
    one.service !== other.service &&
    one.port.protocol === other.port.protocol &&
    one.port.protocol !== 'vrrp' &&
    one.port.from <= other.port.to &&
    other.port.from <= one.port.to
  );
}

/** Describes a port, e.g. `5672 (amqp) of rabbitmq`. */
function describeListeningPort({ service, port: { name, from, to } }: ListeningPort): string {
  return `${from}${to === from ? '' : `-${to}`} (${name}) of ${service.name}`;
}
