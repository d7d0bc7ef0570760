import { Login, Row } from '../contract/row';
import { ITrafficClient } from '../traffic/traffic';

/** Tells the recovery scenario what is special about one product. It declares three hosts with a copy each. */
export interface RecoveryRow extends Pick<Row, 'images' | 'declare'> {
  /** Value of the setting that `declare` takes. */
  readonly value: number;
  /**
   * Makes a client that counts a message as acknowledged only when two hosts have it.
   * @param recovered the client must leave the messages on the servers until this is fulfilled
   */
  readonly client: (login: Login, recovered: Promise<unknown>) => ITrafficClient;
}
