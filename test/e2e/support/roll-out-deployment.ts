import { Deployment, Outputs } from './deployment';
import { engineImages } from '../../../scripts/engine-images';

/** Settings that a test varies for the stack in `test/e2e/apps/roll-out.ts`. */
export interface RollOutSettings {
  /** Prefix of all host names. */
  readonly prefix: string;
  readonly subnet: string;
  readonly version: string;
  readonly images: { readonly rabbitmq: string; readonly proxy: string };
  readonly nodes: number;
  readonly proxies: boolean;
  readonly memoryMiB: number;
  readonly readyTimeoutSeconds: number;
  /** Lines of `rabbitmq.conf`. */
  readonly lines?: readonly string[] | undefined;
  /** Lines of `rabbitmq.conf` that bypass the checks at synth time. */
  readonly uncheckedLines?: readonly string[] | undefined;
  /** Generations of the secrets. Raising a generation rotates that secret. */
  readonly administrator: number;
  readonly cookie: number;
  readonly users: Readonly<Record<string, number>>;
  /** Generation of a resource that is unrelated to the hosts, and takes 1 s to create. */
  readonly beside?: number;
}

/** The stack's outputs. */
export type RollOutOutputs = Outputs & { readonly user_passwords: Readonly<Record<string, string>> };

/** A deployment of a cluster on the local images, with `settings` overriding the defaults. */
export function rollOutDeployment(
  settings: Pick<RollOutSettings, 'prefix' | 'subnet'> & Partial<RollOutSettings>,
): Deployment<RollOutSettings> {
  const { rabbitmq, proxy, rabbitmqVersion } = engineImages();
  return new Deployment<RollOutSettings>(
    {
      version: rabbitmqVersion,
      images: { rabbitmq, proxy },
      nodes: 3,
      proxies: true,
      memoryMiB: 1024,
      readyTimeoutSeconds: 600,
      administrator: 1,
      cookie: 1,
      users: {},
      ...settings,
    },
    'roll-out',
  );
}
