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
  ITerraformDependable,
  LocalExecProvisioner,
  TerraformAsset,
  TerraformDataSource,
  TerraformOutput,
  TerraformStack,
} from 'cdktf';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { LiteralTexts } from './literal-texts';
import { Data, valueVariables } from './terraform-data';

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
const brokers = group('rabbitmq', rabbitmqImage, [], [cookie, administratorPassword]);
group('proxy', proxyImage, [brokers], [statisticsPassword]);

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
  name: 'rabbitmq' | 'proxy',
  image: Image,
  after: readonly ITerraformDependable[],
  secrets: readonly Data[],
): Data {
  const { request, shown } = texts.groups[name];
  const hosts = (name === 'rabbitmq' ? [1, 2, 3] : [1, 2]).map((number) => `${name}-${number}`);
  const members = { BROKERS_REQUEST: new TerraformAsset(stack, `${name}-request`, { path: request }).path };
  const environment = {
    ...members,
    ...valueVariables([image.imageId, ...secrets.map(({ encoded }) => encoded)]),
  };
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
    triggersReplace: { hosts },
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
  const steps = [Data.digest(stack, `${name}-secrets`, secrets), containers, membership];
  return new Data(stack, `${name}-roll-out`, {
    triggersReplace: {
      follows: `\${sha256(join(" ", [${steps.map(({ address }) => `${address}.id`).join(', ')}]))}`,
      ...shown,
      containers: missing(hosts, name),
    },
    dependsOn: [...steps, firstStart, ...after],
    provisioners: [local('roll-out', environment)],
  });
}

/** The same text whenever all containers are at work, and nothing that a plan knows while one is missing. */
function missing(names: readonly string[], group: string): string {
  const found = `data.docker_containers.${engineContainers.friendlyUniqueId}.containers`;
  const atWork = `flatten([for each in ${found} : each.names if contains(["running", "restarting", "paused"], each.state)])`;
  const all = `alltrue([for name in ${JSON.stringify(names)} : contains(${atWork}, "/\${name}")])`;
  const done = `!contains(flatten(${found}[*].names), "/${group}.roll-out")`;
  return `\${${all} && ${done} ? "there" : (timestamp() == "" ? "" : "there")}`;
}
