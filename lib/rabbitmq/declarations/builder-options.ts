import { ErrorSubject } from '../../core/model/errors';
import { QueueDefinition } from '../config/definitions';
import { RabbitMqPlugin } from '../service/plugins';
import { QueueType } from './vhost';

/** Facts about the cluster, besides its version, that the builder needs. */
export interface DefinitionsBuilderOptions extends DeclarationChecks {
  /** Number of nodes: no queue can have more replicas. */
  readonly nodes: number;
  /** Enabled plugins: some add types of exchanges and keys of policies. @default management and Prometheus */
  readonly plugins?: readonly RabbitMqPlugin[];
  /** Lines of `rabbitmq.conf`: some move an exchange that a plugin creates. @default none */
  readonly extraLines?: readonly string[];
  /** Default queue type of vhosts without their own. `addQueue` then follows the vhost. @default none */
  readonly defaultQueueType?: QueueType | undefined;
  /** Subject of errors. @default 'definitions' */
  readonly subject?: ErrorSubject;
}

/** The user that has full permissions in every declared vhost. */
export interface AdministratorDefinition {
  readonly name: string;
  /** Name of the secret that holds the password on the nodes. */
  readonly passwordSecretName: string;
}

/** Rules that only some brokers have. Each throws a `ValidationError` for a declaration that breaks it. */
export interface DeclarationChecks {
  /** Checks a declared or imported queue. @default none */
  readonly assertQueue?: (queue: QueueDefinition) => void;
  /** Checks the name of a declared user. @default none */
  readonly assertUserName?: (name: string) => void;
}
