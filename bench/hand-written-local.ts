/**
 * The local stack as one writes it without the constructs of this project: the same resources from the raw bindings.
 * Its long texts lie beside it in `texts.json`.
 */
import { Image } from '@cdktf/provider-docker/lib/image';
import { Network } from '@cdktf/provider-docker/lib/network';
import { DockerProvider } from '@cdktf/provider-docker/lib/provider';
import { Volume } from '@cdktf/provider-docker/lib/volume';
import {
  App,
  AssetType,
  Fn,
  ITerraformDependable,
  LocalExecProvisioner,
  TerraformAsset,
  TerraformDataSource,
  TerraformOutput,
  TerraformStack,
  Token,
} from 'cdktf';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { IMAGE_MARKER, type LiteralTexts } from './literal-texts';
import { Data } from './terraform-data';

interface Host {
  readonly name: string;
  readonly address: string;
  readonly secrets: Readonly<Record<string, Data>>;
  readonly entrypoint: string;
  readonly environment: Readonly<Record<string, string>>;
  readonly capabilities: readonly string[];
  readonly health: readonly string[];
  readonly startPeriodSeconds: number;
  readonly stopSeconds: number;
  readonly memoryMiB?: number;
  readonly openFiles?: number;
  readonly dataPath?: string;
}

/** A host with what Terraform has of it. */
interface Placed {
  readonly host: Host;
  readonly files: Data;
  readonly secrets: Data;
}

const texts = JSON.parse(readFileSync('texts.json', 'utf8')) as LiteralTexts;
const app = new App();
const stack = new TerraformStack(app, 'local');
stack.addOverride('terraform.required_providers.docker.version', '>= 4.1.0, < 5.0.0');
const provider = new DockerProvider(stack, 'docker');
const agent = new TerraformAsset(stack, 'agent', {
  path: join(__dirname, '../lib/docker/agent'),
  type: AssetType.DIRECTORY,
});
const labels = [
  { label: 'cdktf-brokers.stack', value: 'local' },
  { label: 'cdktf-brokers.network', value: 'brokers' },
];

const beginning = new Data(stack, 'beginning', {
  lifecycle: { ignoreChanges: ['triggers_replace'] },
  provisioners: [local('begin', { BROKERS_BEGINNING: texts.beginning })],
});
const preflight = new Data(stack, 'preflight', {
  dependsOn: [beginning],
  triggersReplace: {
    network: 'brokers',
    subnet: '172.29.0.0/24',
    images: [texts.images.rabbitmq, texts.images.proxy],
    hosts: ['rabbitmq-1', 'rabbitmq-2', 'rabbitmq-3', 'proxy-1', 'proxy-2'],
    labels: Object.fromEntries(labels.map(({ label, value }) => [label, value])),
  },
  provisioners: [local('preflight', { BROKERS_PREFLIGHT: texts.preflight })],
});
const network = new Network(stack, 'network', {
  name: 'brokers',
  provider,
  dependsOn: [preflight],
  labels,
  ipamConfig: [{ subnet: '172.29.0.0/24', gateway: '172.29.0.1', ipRange: '172.29.0.128/25' }],
});
const [rabbitmqImage, proxyImage] = (['rabbitmq', 'proxy'] as const).map(
  (role) =>
    new Image(stack, `image-${role}`, {
      name: texts.images[role],
      keepLocally: true,
      provider,
      dependsOn: [preflight],
    }),
) as [Image, Image];

const volumes = [1, 2, 3].map(
  (number) =>
    new Volume(stack, `rabbitmq-${number}-data`, {
      name: `rabbitmq-${number}-data`,
      provider,
      labels,
      dependsOn: [preflight],
    }),
);

const engineContainers = new TerraformDataSource(stack, 'containers', {
  terraformResourceType: 'docker_containers',
  terraformGeneratorMetadata: { providerName: 'docker' },
  provider,
});

const cookie = Data.generated(stack, 'erlang-cookie');
const administratorPassword = Data.generated(stack, 'administrator-password');
const statisticsPassword = Data.generated(stack, 'statistics-password');

const declaredGroups = new Data(stack, 'declared-groups', {
  triggersReplace: { groups: ['rabbitmq', 'proxy'] },
  dependsOn: [network, ...volumes],
  provisioners: [{ ...local('remove-others', { BROKERS_GROUPS: texts.declaredGroups }), when: 'destroy' }],
});
const containerRemoval = new Data(stack, 'container-removal', {
  dependsOn: [preflight, ...volumes],
  provisioners: [
    { ...local('remove-platform', { BROKERS_PLATFORM: texts.containerRemoval }), when: 'destroy' },
  ],
});
const brokers = group(
  'rabbitmq',
  rabbitmqImage,
  [],
  [1, 2, 3].map((number) => ({
    name: `rabbitmq-${number}`,
    address: `172.29.0.1${number}`,
    secrets: { 'erlang-cookie': cookie, 'administrator-password': administratorPassword },
    entrypoint: '/opt/brokers/bin/rabbitmq-entrypoint',
    environment: {
      RABBITMQ_NODENAME: `rabbit@rabbitmq-${number}`,
      DECLARED_VERSION: '4.3',
      REQUIRED_FLAG: 'rabbitmq_4.2.0',
    },
    capabilities: ['CHOWN', 'DAC_OVERRIDE', 'FOWNER', 'KILL', 'SETGID', 'SETUID'],
    health: ['/opt/brokers/bin/rabbitmq-health'],
    startPeriodSeconds: 60,
    stopSeconds: 60,
    memoryMiB: 1024,
    dataPath: '/var/lib/rabbitmq',
  })),
);
group(
  'proxy',
  proxyImage,
  [brokers],
  [1, 2].map((number) => ({
    name: `proxy-${number}`,
    address: `172.29.0.2${number}`,
    secrets: { 'statistics-password': statisticsPassword },
    entrypoint: '/opt/brokers/bin/proxy-entrypoint',
    environment: { FLOATING_ADDRESS: '172.29.0.20', HEALTH_PORT: '8405' },
    capabilities: ['KILL', 'NET_ADMIN', 'NET_RAW', 'SETGID', 'SETUID'],
    health: ['/opt/brokers/bin/proxy-check', '8405'],
    startPeriodSeconds: 30,
    stopSeconds: 15,
    openFiles: 10_200,
  })),
);

output('amqp_endpoint', '172.29.0.20:5672');
output(
  'management_urls',
  [1, 2, 3].map((number) => `http://172.29.0.1${number}:15672`),
);
output('statistics_url', 'http://172.29.0.20:1080/haproxy_stats');
output('administrator_name', 'administrator');
output('administrator_password', administratorPassword.value, true);
output('statistics_name', 'admin');
output('statistics_password', statisticsPassword.value, true);
app.synth();

function local(action: string, environment: Record<string, string>): LocalExecProvisioner {
  return { type: 'local-exec', command: `node ${agent.path}/main.js ${action}`, environment };
}

function output(name: string, value: unknown, sensitive = false): void {
  new TerraformOutput(stack, name, { value, sensitive, staticId: true });
}

/** Resources that the containers of a group are made from, one that removes them, and the roll-out that makes and changes them. */
function group(
  name: string,
  image: Image,
  after: readonly ITerraformDependable[],
  hosts: readonly Host[],
): Data {
  const text = texts.groups[name];
  if (text === undefined) throw new Error(`texts.json has nothing for ${name}`);
  const all = hosts.map((host) => placed(host, image));
  const environment = {
    BROKERS_GROUP: text.group.replaceAll(IMAGE_MARKER, image.imageId),
    BROKERS_SCRIPTS: text.scripts,
    ...Object.fromEntries(
      all.flatMap(({ host, files }, index) => [
        [`BROKERS_FILES_${index}_0`, `\${base64gzip(jsonencode(${files.address}.triggers_replace.files))}`],
        [`BROKERS_SECRETS_${index}_0`, encoded(host.secrets)],
      ]),
    ),
  };
  const members = { BROKERS_GROUP: text.members };
  const own = name === 'rabbitmq' ? volumes : [];
  const firstStart = new Data(stack, `${name}-first-start`, {
    dependsOn: [...own, containerRemoval],
    provisioners: [local('first-start', { ...environment, BROKERS_DECLARED: '["rabbitmq","proxy"]' })],
  });
  const containers = new Data(stack, `${name}-containers`, {
    triggersReplace: { network: network.id },
    dependsOn: [...own, declaredGroups, containerRemoval],
    provisioners: [{ ...local('remove', members), when: 'destroy' }],
  });
  const membership = new Data(stack, `${name}-members`, {
    triggersReplace: { hosts: hosts.map((host) => host.name) },
    dependsOn: [containers],
    provisioners: [
      {
        ...local('leave', {
          ...members,
          BROKERS_MEMBERS: '${jsonencode(self.triggers_replace.hosts)}',
        }),
        when: 'destroy',
      },
    ],
  });
  const steps = [...all.flatMap(({ files, secrets }) => [files, secrets]), containers, membership];
  return new Data(stack, `${name}-roll-out`, {
    triggersReplace: {
      follows: `\${sha256(join(" ", [${steps.map(({ address }) => `${address}.id`).join(', ')}]))}`,
      containers: missing(
        hosts.map((host) => host.name),
        name,
      ),
    },
    dependsOn: [...steps, firstStart, ...after],
    provisioners: [local('roll-out', environment)],
  });
}

function placed(host: Host, image: Image): Placed {
  const text = texts.hosts[host.name];
  if (text === undefined) throw new Error(`texts.json has nothing for ${host.name}`);
  const values = Object.values(host.secrets).map(({ value }) => value);
  const secrets = new Data(stack, `${host.name}-secrets`, {
    triggersReplace: Fn.sensitive(Fn.sha256(Fn.join('\n', values))),
  });
  const files = new Data(stack, `${host.name}-files`, {
    triggersReplace: { container: settings(host, image), files: text.files, scripts: text.scripts },
  });
  return { host, files, secrets };
}

function settings(host: Host, image: Image): object {
  return {
    image: image.imageId,
    command: [host.entrypoint],
    environment: host.environment,
    capabilities: host.capabilities,
    volumes: host.dataPath === undefined ? {} : { [`${host.name}-data`]: host.dataPath },
    healthCheck: {
      command: host.health,
      intervalSeconds: 5,
      timeoutSeconds: 3,
      retries: 3,
      startPeriodSeconds: host.startPeriodSeconds,
    },
    stopTimeoutSeconds: host.stopSeconds,
    ...(host.memoryMiB === undefined ? {} : { memoryMiB: host.memoryMiB }),
    ...(host.openFiles === undefined ? {} : { openFiles: host.openFiles }),
  };
}

/** Shown in no diff, since a variable of a process is not. */
function encoded(secrets: Host['secrets']): string {
  const values = Object.fromEntries(Object.entries(secrets).map(([name, { value }]) => [name, value]));
  const json = Token.asString(Fn.jsonencode(values));
  return Token.asString(Fn.nonsensitive(Fn.sensitive(Fn.base64encode(json))));
}

/** The same text whenever all containers are at work, and nothing that a plan knows while one is missing. */
function missing(names: readonly string[], group: string): string {
  const found = `data.docker_containers.${engineContainers.friendlyUniqueId}.containers`;
  const atWork = `flatten([for each in ${found} : each.names if contains(["running", "restarting", "paused"], each.state)])`;
  const all = `alltrue([for name in ${JSON.stringify(names)} : contains(${atWork}, "/\${name}")])`;
  const done = `!contains(flatten(${found}[*].names), "/${group}.roll-out")`;
  return `\${${all} && ${done} ? "there" : (timestamp() == "" ? "" : "there")}`;
}
