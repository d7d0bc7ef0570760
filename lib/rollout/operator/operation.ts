import { ClientFormat } from '../../core/model/operator';

/** Variable in which `cdktf-brokers` gives an agent its `Operation`, as JSON. */
export const OPERATION_VARIABLE = 'BROKERS_OPERATION';

/** A command's request to the agent of one group. */
export type Operation =
  | { readonly command: 'status' | 'repair' | 'support' | 'switch-over' | 'drill' }
  | { readonly command: 'restart'; readonly host?: string }
  | LogsOperation
  | CliOperation
  | ConnectOperation;

export interface LogsOperation {
  readonly command: 'logs';
  readonly host: string;
  /** @default all services of the host */
  readonly service?: string;
  readonly follow: boolean;
  readonly lines: number;
  readonly sinceSeconds?: number;
}

export interface CliOperation {
  readonly command: 'cli';
  readonly tool: string;
  readonly words: readonly string[];
  /** @default the first that serves */
  readonly host?: string;
}

export interface ConnectOperation {
  readonly command: 'connect';
  readonly user: string;
  readonly format: ClientFormat;
  /** Takes the place of the endpoints. */
  readonly at?: string;
}
