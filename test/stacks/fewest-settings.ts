/** The top-level settings that have no default, apart from `clusters`. */
export const NETWORK = {
  region: 'cn-beijing',
  zones: ['cn-beijing-h', 'cn-beijing-i', 'cn-beijing-k'],
  instanceType: 'ecs.g8i.large',
  image: 'm-1',
  os: 'alinux-3',
  registry: 'registry.example.com/brokers',
  clients: ['10.0.0.0/8'],
};

/**
 * Returns the setting `clusters` with one entry, which is named after its product and has `keys`. RabbitMQ
 * and RocketMQ get the front end `nlb` unless `keys` has another.
 */
export function oneCluster(
  product = 'rabbitmq',
  keys: object = {},
): { readonly clusters: Readonly<Record<string, object>> } {
  const front = ['rabbitmq', 'rocketmq'].includes(product) ? { frontEnd: 'nlb' } : {};
  return { clusters: { [product]: { product, slot: 1, ...front, ...keys } } };
}

/** The smallest environment: one RabbitMQ cluster. */
export const FEWEST = { ...NETWORK, ...oneCluster() };

/** Existing vSwitches in the same zones. */
export const VSWITCHES = NETWORK.zones.map((zone, index) => ({
  id: `vsw-${zone.slice(-1)}`,
  zone,
  cidr: `10.7.${index}.0/24`,
}));
