import { App } from 'cdktf';
import { readFileSync } from 'node:fs';
import { declareShop } from '../../examples/clients/topology';
import { DockerPlatform } from '../../lib/docker/docker-platform';
import { Images } from '../../lib/core/images';
import { GroupSpec } from '../../lib/core/model/host';
import { RabbitMqCluster } from '../../lib/rabbitmq/cluster';
import { RabbitMqVersion } from '../../lib/rabbitmq/version';
import { Secret } from '../../lib/core/secret';
import { RABBITMQ_ARCHITECTURES } from '../../stacks/architectures';
import { Architecture, declareQueues } from '../../stacks/architectures/architecture';
import { localImages } from '../../stacks/images';
import { LocalStack } from '../../stacks/local';
import { Settings } from './support/deployment';

const { prefix, rabbitmqImage, rabbitmqVersion, strangerHost, userLines, shop, ...settings } = JSON.parse(
  readFileSync('settings.json', 'utf8'),
) as Settings;
const app = new App();

if (strangerHost !== undefined) {
  // One node with a cookie of its own: what a copied shell command produces, and what no construct offers.
  // eslint-disable-next-line @typescript-eslint/unbound-method -- called with its `this` below
  const place = DockerPlatform.prototype.place;
  DockerPlatform.prototype.place = function (this: DockerPlatform, spec: () => GroupSpec, after) {
    const cookie =
      this.node.tryFindChild('stranger') === undefined ? Secret.generate(this, 'stranger') : undefined;
    return place.call(this, () => withStranger(spec(), strangerHost, cookie), after);
  };
}

if (userLines !== undefined) {
  // eslint-disable-next-line @typescript-eslint/unbound-method -- called with its `this` below
  const place = DockerPlatform.prototype.place;
  DockerPlatform.prototype.place = function (this: DockerPlatform, spec: () => GroupSpec, after) {
    return place.call(this, () => withUserLines(spec(), userLines), after);
  };
}

/** What synth would take, since it does not know every setting of a broker. */
function withUserLines(group: GroupSpec, lines: readonly string[]): GroupSpec {
  const hosts = group.hosts.map((host) => ({
    ...host,
    services: host.services.map((service) => ({
      ...service,
      files: service.files.map((file) =>
        file.path.endsWith('-user.conf') ? { ...file, text: `${lines.join('\n')}\n` } : file,
      ),
    })),
  }));
  return { ...group, hosts };
}

function withStranger(group: GroupSpec, name: string, cookie: Secret | undefined): GroupSpec {
  const hosts = group.hosts.map((host) =>
    host.name !== name || cookie === undefined
      ? host
      : {
          ...host,
          services: host.services.map((service) => ({
            ...service,
            secrets: service.secrets.map((secret) =>
              secret.name === 'erlang-cookie' ? { ...secret, secret: cookie } : secret,
            ),
          })),
        },
  );
  return { ...group, hosts };
}

if (rabbitmqVersion !== undefined) {
  // The stacks run what their architecture says; a stack of one's own names the series that its data is of.
  const create: Architecture['create'] = (scope, id, { queues, quorumQueues = [], ...props }) => {
    const version = RabbitMqVersion.of(rabbitmqVersion);
    const cluster = new RabbitMqCluster(scope, id, { ...props, version });
    declareQueues(cluster, { queues, quorumQueues }, { type: 'quorum' });
    return cluster;
  };
  Object.assign(RABBITMQ_ARCHITECTURES, { quorum: { ...RABBITMQ_ARCHITECTURES.quorum, create } });
}

const images = localImages();
const stack = new LocalStack(app, 'local', {
  readyTimeoutSeconds: 600,
  ...settings,
  prefix: `${prefix}-`,
  images:
    rabbitmqImage === undefined
      ? images
      : Images.onEngine({
          rabbitmq: rabbitmqImage,
          proxy: images.nameFor('proxy', { kind: 'proxy', version: '3.2' }),
        }),
});
if (shop === true) declareShop(stack.brokers);
app.synth();
