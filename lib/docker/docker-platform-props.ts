import { TerraformProvider } from 'cdktf';
import { IImageSource } from '../core/images';
import { having } from '../core/model/option-kinds';
import { OptionNames } from '../core/model/options';
import { MirrorChoice } from '../images/mirrors';
import { OPTIONS } from './options.generated';

/** Settings of a `DockerPlatform`. */
export interface DockerPlatformProps {
  /**
   * IPv4 network to create for the hosts, e.g. `172.29.0.0/24`. It must be free on the engine.
   * @default a free /24 of 10.213.0.0/16, which stays as long as the deployment
   */
  readonly subnet?: string;
  /** Where the images come from. @default the deploy pulls or builds the images of this package */
  readonly images?: IImageSource;
  /** Where the package's images are downloaded from: `'china'`, or addresses. @default the makers' own */
  readonly mirrors?: MirrorChoice;
  /**
   * Name of the Docker network.
   * @default `<stack>-<construct id>`
   */
  readonly networkName?: string;
  /**
   * Address of the engine as in `DOCKER_HOST`, e.g. `ssh://user@host`.
   * @default the engine of `provider`, or else the one that the `docker` command talks to
   */
  readonly engine?: string;
  /**
   * A provider that the stack already has.
   * @default the one of the stack that is for `engine`, or a new one
   */
  readonly provider?: TerraformProvider;
  /**
   * Makes Terraform refuse any plan that would delete a volume: a destroy, fewer hosts, or a cluster that is
   * renamed or removed. To do that, deploy with `false` first.
   * @default false
   */
  readonly deletionProtection?: boolean;
}

/** Option names of `DockerPlatformProps`, to refuse misspelt ones. */
export const DOCKER_PLATFORM_PROPS: OptionNames<DockerPlatformProps> = {
  ...OPTIONS.DockerPlatformProps,
  provider: having('toTerraform', 'a DockerProvider', false),
};
