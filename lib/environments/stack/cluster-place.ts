import { Construct } from 'constructs';
import { ServerTlsOptions } from '../../core/model/tls/tls';
import { Secret } from '../../core/secret';
import { ServerGroupProps } from '../../core/server-group';
import { Site } from './site';

/** Says where an entry of `clusters` goes, and holds the props that all products share. */
export interface ClusterPlace {
  readonly scope: Construct;
  readonly id: string;
  /** The path of the entry in the file, for messages. */
  readonly path: string;
  readonly site: Site;
  readonly props: Pick<
    ServerGroupProps,
    'platform' | 'name' | 'addresses' | 'cpus' | 'openFiles' | 'readyTimeoutSeconds' | 'logFormat'
  > & {
    readonly hosts?: number;
    readonly administrator: { readonly password?: Secret };
    readonly innerPassword?: Secret;
    readonly tls?: ServerTlsOptions;
  };
}
