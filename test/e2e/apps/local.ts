import { App } from 'cdktf';
import { declareShop } from '../../../examples/clients/topology';
import { Images, RabbitMqVersion, Secret } from '../../../lib';
import { Architecture, RABBITMQ_ARCHITECTURES } from '../../../stacks/architectures';
import { localImages } from '../../../stacks/images';
import { LocalStack } from '../../../stacks/local';
import { Settings } from '../support/deployment';
import { editServices, editUserLines } from './edited-services';

export function declare(app: App, all: Settings): void {
  const {
    prefix,
    rabbitmqImage,
    rabbitmqVersion,
    strangerHost,
    userLines,
    shop,
    rabbitmqSettings,
    ...settings
  } = all;
  if (strangerHost !== undefined) giveOwnCookie(strangerHost);
  if (userLines !== undefined) editUserLines(() => `${userLines.join('\n')}\n`);
  // The bundled stacks take these options from their architecture. Override it, as a user's own stack would.
  const { quorum } = RABBITMQ_ARCHITECTURES;
  const version = rabbitmqVersion === undefined ? quorum.version : RabbitMqVersion.of(rabbitmqVersion);
  const create: Architecture['create'] = (scope, id, props) =>
    quorum.create(scope, id, { ...props, version, ...(rabbitmqSettings && { settings: rabbitmqSettings }) });
  Object.assign(RABBITMQ_ARCHITECTURES, { quorum: { version, create } });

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
