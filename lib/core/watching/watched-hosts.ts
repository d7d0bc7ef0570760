import { GroupSpec, HostSpec, mainServiceOf } from '../model/hosts/host';
import { programs } from '../model/hosts/image-needs';
import { Command, Report, SCRIPTS_DIRECTORY, ServiceSpec } from '../model/hosts/service';
import { portVariables, SidecarPorts } from '../model/hosts/sidecar-ports';
import { isExporter } from '../model/product/metrics';
import { shellQuote } from '../node/container-options';
import { nodeExporter } from './exporters';

const REPORTER = `${SCRIPTS_DIRECTORY}/reporter`;
/** Querying RabbitMQ starts an Erlang VM, which costs a second of CPU time. */
const MAY_STOP_SECONDS = 120;
const WRITE_CHECK = { name: 'takes-writes', everySeconds: 20 };

/**
 * Gives each host of `group` a node exporter, and has each service report to it.
 *
 * Only a service's own container can run its scripts, such as the check before a stop. So a loop in that
 * container sends the results over the loopback interface. A shared folder would be a volume, which platforms
 * treat as data.
 */
export function watchedHosts(group: GroupSpec, ports: SidecarPorts, writeCheck?: Command): GroupSpec {
  const checker = group.commandService ?? group.hosts[0]?.services[0]?.name;
  const hosts = group.hosts.map((host) => {
    const services = host.services.map((service) =>
      writeCheck !== undefined && service.name === checker ? addWriteCheck(service, writeCheck) : service,
    );
    return watchedHost({ ...host, services }, ports);
  });
  return { ...group, hosts };
}

/** Reports the answer of the check that `status` runs. */
function addWriteCheck(service: ServiceSpec, check: Command): ServiceSpec {
  const { name, everySeconds } = WRITE_CHECK;
  const text = `#!/bin/bash\nexec ${check.map(shellQuote).join(' ')}\n`;
  const command = [REPORTER, name, `${SCRIPTS_DIRECTORY}/${name}`] as const;
  return {
    ...service,
    scripts: [...service.scripts, { name, text }],
    reports: [...(service.reports ?? []), { command, everySeconds }],
  };
}

function watchedHost(host: HostSpec, ports: SidecarPorts): HostSpec {
  const main = mainServiceOf(host);
  const measured = host.services.filter(({ name }) => !isExporter(name));
  const services = host.services.map((service) => ({
    ...(measured.includes(service) ? addMetricsReporter(service, ports) : service),
    // Its container and its data keep their names beside a second service.
    ...(service.name === main ? { isMain: true } : {}),
  }));
  const names = measured.map(({ name }) => name);
  return { ...host, services: [...services, nodeExporter(names, ports)] };
}

function addMetricsReporter(service: ServiceSpec, ports: SidecarPorts): ServiceSpec {
  const { name, command, memoryMiB = 0, volumes, operations, reports = [] } = service;
  const { mayStop, certificates } = operations;
  const folder = volumes.find(({ mountPath }) => mountPath.startsWith('/var/'))?.mountPath ?? '/';
  const all: readonly Report[] = [
    ...(mayStop ? [{ command: [REPORTER, 'may-stop', ...mayStop], everySeconds: MAY_STOP_SECONDS }] : []),
    ...(certificates ? [{ command: [REPORTER, 'certificates'], everySeconds: 60 }] : []),
    ...reports,
    { command: [REPORTER, 'open-files'], everySeconds: 30 },
    { command: [REPORTER, 'system-disk', folder], everySeconds: 30 },
  ];
  const lines = all.map(({ everySeconds, command: args }) =>
    [everySeconds, ...args.map(shellQuote)].join(' '),
  );
  return {
    ...service,
    command: [REPORTER, 'start', name, folder, String(memoryMiB), ...command],
    environment: { ...service.environment, ...portVariables(ports, 'reports') },
    imageNeeds: { ...service.imageNeeds, ...programs('bash', 'df', 'nice', 'timeout') },
    scripts: [
      ...service.scripts,
      { name: 'reports', text: ['#!/bin/bash', ...lines.map((line) => `every ${line}`), ''].join('\n') },
    ],
  };
}
