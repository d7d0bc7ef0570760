import { App } from 'cdktf';
import { declareShop } from '../../../examples/clients/topology';
import { Images, RabbitMqCluster, RabbitMqVersion, Secret } from '../../../lib';
import { RABBITMQ_ARCHITECTURES } from '../../../stacks/architectures';
import { Architecture, declareQueues } from '../../../stacks/architectures/architecture';
import { localImages } from '../../../stacks/images';
import { LocalStack } from '../../../stacks/local';
import { Settings } from '../support/deployment';
import { editServices, editUserLines } from './edited-services';

export function declare(app: App, all: Settings): void {
  const { prefix, rabbitmqImage, rabbitmqVersion, strangerHost, userLines, shop, ...settings } = all;
  if (strangerHost !== undefined) giveOwnCookie(strangerHost);
  if (userLines !== undefined) editUserLines(() => `${userLines.join('\n')}\n`);
  if (rabbitmqVersion !== undefined) {
    // The bundled stacks take the RabbitMQ version from their architecture. Override it, as a user's own
    // stack would, to name the release series that wrote the data.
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
}

/** Gives one node a different Erlang cookie, as can happen with a copied shell command. */
function giveOwnCookie(name: string): void {
  let cookie: Secret | undefined;
  editServices(
    (service, host) => ({
      ...service,
      secrets: service.secrets.map((each) =>
        host === name && each.name === 'erlang-cookie' ? { ...each, secret: cookie ?? each.secret } : each,
      ),
    }),
    (platform) => (cookie ??= Secret.generate(platform, 'stranger')),
  );
}
