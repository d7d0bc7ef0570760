import { Outputs } from '../../test/e2e/support/deployment';

/** The quorum queue that takes over from `orders`. */
export const SUCCESSOR = 'orders.2';

/** The settings that tests vary for the clusters of `test/e2e/apps/migration.ts`. */
export interface MigrationSettings {
  /** Prefix of all host names. */
  readonly prefix: string;
  readonly subnet: string;
  /**
   * `before`: only a mirrored cluster. `moving`: adds a quorum queue to it and a new cluster, with shovels to
   * both. `moved`: `orders` and its shovel are removed.
   */
  readonly phase: 'before' | 'moving' | 'moved';
}

/** Outputs of that app. Those of the new cluster exist from the phase `moving` on. */
export interface MigrationOutputs extends Outputs {
  readonly new_amqp_endpoint: string;
  readonly new_administrator_password: string;
}
