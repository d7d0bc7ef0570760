import { ClientFormat } from '../../core/model/operator';

/** Variable in which `cdktf-brokers` gives an agent its `Operation`, as JSON. */
export const OPERATION_VARIABLE = 'BROKERS_OPERATION';

/** A command's request to the agent of one group. */
export type Operation =
  | {
      readonly command:
        | 'status'
        | 'repair'
        | 'support'
        | 'switch-over'
        | 'drill'
        | 'admit'
        | 'backup'
        | 'backup-access'
        | 'count';
    }
  | { readonly command: 'backups'; readonly group: string }
  | {
      readonly command: 'backup-record';
      readonly group: string;
      readonly id: string;
      readonly names: readonly string[];
    }
  | { readonly command: 'secrets'; readonly service: string; readonly names: readonly string[] }
  | RestoreOperation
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

export interface RestoreOperation {
  readonly command: 'restore';
  /** A backup in the repository of a group, or the absolute path of a file or folder. */
  readonly source: { readonly group: string; readonly id: string } | { readonly path: string };
  readonly savesFirst: boolean;
  /** See `ProductBackup.program`. */
  readonly flags: readonly ('trial' | 'saved-offsets')[];
}

/** A command's request to the agent of machines that groups share. */
export type MachineOperation =
  | { readonly command: 'check' | 'owner' }
  | { readonly command: 'reboot'; readonly address?: string };
