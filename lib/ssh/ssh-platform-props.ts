import { IImageSource } from '../core/images';
import { MirrorChoice } from '../images/mirrors';
import { MachinePoolProps } from '../machine/pool/pool-props';

/** A server whose login does not tell all. */
export interface SshMachineOptions {
  /** `[USER@]HOST[:PORT]`. HOST may be a name in DNS, or a `Host` of your SSH configuration. */
  readonly login: string;
  /** The IPv4 address of one of its interfaces, at which the other machines reach it. @default HOST */
  readonly address?: string;
  /** Lets the synth refuse hosts that get more memory. @default only the check compares */
  readonly memoryMiB?: number;
}

/** Settings of an `SshPlatform`. */
export interface SshPlatformProps extends MachinePoolProps {
  /**
   * The servers, e.g. `['ops@10.0.0.11', 'ops@10.0.0.12:2222']`. Each user is root, or may use `sudo` without
   * a password. Host n of a group runs on machine n, unless the group has `addresses`, so keep the order.
   */
  readonly machines: readonly (string | SshMachineOptions)[];
  /** Path of a file for `ssh -F`. It may begin with `~/`. @default your own configuration */
  readonly sshConfig?: string;
  /**
   * Images of your own. The machine that deploys pulls them, and sends them to servers that lack their name.
   * @default the deploy pulls or builds the images of this package
   */
  readonly images?: IImageSource;
  /** Where the package's images are downloaded from: `'china'`, or addresses. @default the makers' own */
  readonly mirrors?: MirrorChoice;
  /**
   * Adds rules to ufw or firewalld, for the hosts themselves and for what `connections` allow.
   * @default false: the check prints the ports
   */
  readonly openPorts?: boolean;
}
