import { ProductAdapter, ProductKind } from '../environments/product-adapter';
import { EnvironmentSettings } from '../environments/settings-schema';
import { KAFKA_ADAPTER } from '../kafka/environment/adapter';
import { RABBITMQ_ADAPTER } from '../rabbitmq/environment/adapter';
import { ROCKETMQ_ADAPTER } from '../rocketmq/environment/adapter';
import { VALKEY_ADAPTER } from '../valkey/environment/adapter';
import { ZOOKEEPER_ADAPTER } from '../zookeeper/environment/adapter';

/** The products that an environment can run. */
export const PRODUCTS: Readonly<Record<ProductKind, ProductAdapter>> = {
  rabbitmq: RABBITMQ_ADAPTER,
  rocketmq: ROCKETMQ_ADAPTER,
  kafka: KAFKA_ADAPTER,
  zookeeper: ZOOKEEPER_ADAPTER,
  valkey: VALKEY_ADAPTER,
};

/** Finds the product that has an architecture. */
export function productOf(architecture: EnvironmentSettings['architecture']): ProductAdapter {
  return Object.values(PRODUCTS).find(({ kind }) => kind === architecture) ?? RABBITMQ_ADAPTER;
}
