import { ISecret } from '../../core/model/secrets/secret';
import { ExchangeDefinition, PolicyDefinition, QueueDefinition } from '../config/definitions';
import { RabbitMqPlugin } from '../service/plugins';
import { RabbitMqVersion } from '../versions/version';
import { Policies } from './policy-index';

/** The brokers that a policy, exchange or queue is declared on. */
export interface DeclarationHost {
  readonly version: RabbitMqVersion;
  readonly plugins: readonly RabbitMqPlugin[];
  readonly nodes: number;
  /** Types of exchanges that community plugins add. @default none */
  readonly exchangeTypes?: readonly string[];
}

/** Declarations of a cluster, which shovels and upstreams are checked against. */
export interface Declarations {
  hasVhost(vhost: string): boolean;
  /** Returns whether the exchange is declared or built in. */
  hasExchange(vhost: string, name: string): boolean;
  /** Returns the queue, or undefined if it is not declared. */
  queue(vhost: string, name: string): QueueDefinition | undefined;
  /** Lists the exchanges in the order of their declaration, as the next two do for their kinds. */
  exchangeList(): readonly ExchangeDefinition[];
  queueList(): readonly QueueDefinition[];
  policyList(): readonly PolicyDefinition[];
  policyIndex(): Policies;
  /** Returns whether a policy names an upstream that came with a definitions file. */
  usesImportedUpstream?(policy: PolicyDefinition): boolean;
  /** Returns the password, or undefined if the user is not declared or only its hash is known. */
  userPassword(user: string): ISecret | undefined;
  /** Returns whether the user has any permissions in the vhost. */
  hasPermissions(user: string, vhost: string): boolean;
  /**
   * Returns whether any permission matches `name`. A pattern that is known only at apply counts as a match.
   */
  hasPermissionOn(user: string, vhost: string, name: string): boolean;
}
