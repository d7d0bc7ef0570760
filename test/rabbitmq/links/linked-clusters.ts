import { TerraformStack } from 'cdktf';
import { Construct } from 'constructs';
import { Images } from '../../../lib/core/images';
import { Secret } from '../../../lib/core/secret';
import { DockerPlatform } from '../../../lib/docker/docker-platform';
import { RabbitMqCluster } from '../../../lib/rabbitmq/cluster';
import { RabbitMqClusterProps } from '../../../lib/rabbitmq/cluster-props';
import { DefinitionsDocument } from '../../../lib/rabbitmq/config/definitions';
import { RabbitMqVersion } from '../../../lib/rabbitmq/versions/version';
import { IMAGES, platformIn, resourcesOf, stack } from '../../docker/fixture';
import { deliveredTexts } from '../../rollout/requests';

/**
 * Two clusters on one engine: `north` with three nodes, and `south` with one, each with a user `link` and a
 * queue.
 */
export interface Sites {
  readonly stack: TerraformStack;
  readonly north: RabbitMqCluster;
  readonly south: RabbitMqCluster;
}

export function sites(props: Partial<RabbitMqClusterProps> = {}): Sites {
  const s = stack();
  const platform = platformIn(s);
  const [north, south] = (['north', 'south'] as const).map((name) => {
    const nodes = name === 'north' ? 3 : 1;
    const cluster = new RabbitMqCluster(s, name, {
      platform,
      hosts: nodes,
      version: RabbitMqVersion.V4_3,
      ...props,
    });
    cluster.addQueue('orders');
    cluster.addUser('link', { password: Secret.generate(s, `${name}-link`), permissions: [{ write: '.*' }] });
    return cluster;
  });
  if (north === undefined || south === undefined) throw new Error('two sites');
  return { stack: s, north, south };
}

/** One more cluster, with one node, on an engine of its own. */
export function another({ stack: s }: Sites, name: string): RabbitMqCluster {
  const scope = new Construct(s, `${name}-site`);
  const platform = new DockerPlatform(scope, 'docker', {
    subnet: '172.29.1.0/24',
    images: Images.onEngine(IMAGES),
    networkName: name,
  });
  return new RabbitMqCluster(scope, name, { platform, hosts: 1, version: RabbitMqVersion.V4_3 });
}

/** A parameter in the definitions. */
export interface Parameter {
  readonly vhost: string;
  readonly component: string;
  readonly name: string;
  readonly value: Readonly<Record<string, unknown>>;
}

/**
 * Returns the files that a node of a site gets.
 * @throws the validation errors of the stack
 */
export function delivered({ stack: s }: Sites, node: string): Readonly<Record<string, string>> {
  return deliveredTexts(resourcesOf(s)['terraform_data'], node);
}

export function definitions(of: Sites, node: string): DefinitionsDocument {
  const text = delivered(of, node)['/etc/rabbitmq/definitions.json'];
  if (text === undefined) throw new Error(`${node} has no definitions`);
  return JSON.parse(text) as DefinitionsDocument;
}

export function parameters(of: Sites, node: string): readonly Parameter[] {
  return (definitions(of, node).parameters ?? []) as readonly Parameter[];
}

/** The settings of the first parameter. */
export function settings(of: Sites, node: string): Parameter['value'] {
  const [first] = parameters(of, node);
  if (first === undefined) throw new Error(`${node} has no parameters`);
  return first.value;
}
