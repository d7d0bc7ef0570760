/** The part of `cdktf-brokers/environments` that is about one product. */
export type {
  Architecture,
  ArchitectureProps,
  StackChoices,
} from '../rabbitmq/environment/architectures/architecture';
export {
  createFederatedSites,
  type FederatedSitesProps,
} from '../rabbitmq/environment/architectures/federation';
export {
  ARCHITECTURE_NAMES,
  type ArchitectureName,
  RABBITMQ_ARCHITECTURES,
} from '../rabbitmq/environment/architectures/index';
export {
  createShovelSites,
  type ShovelSites,
  type ShovelSitesProps,
} from '../rabbitmq/environment/architectures/shovel';
export type { SiteProps } from '../rabbitmq/environment/architectures/site';
export { pushedImages, registryImages, type SeriesImages } from './image-names';
export { addLinkedSites, type PlaceSite } from '../rabbitmq/environment/linked-sites';
export { rabbitMqProps, serveRabbitMq } from '../rabbitmq/environment/adapter';
