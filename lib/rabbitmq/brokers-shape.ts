import { DeclarationChecks } from './declarations/builder-options';
import { MetadataStore } from './versions/version';

/** How many brokers a group has, and whether they form a cluster. */
export interface RabbitMqBrokersShape {
  readonly hosts: number;
  /** Maximum number of replicas of a queue. */
  readonly copies: number;
  readonly metadataStore?: MetadataStore;
  /** @default none besides those of all brokers */
  readonly checks?: DeclarationChecks;
}
