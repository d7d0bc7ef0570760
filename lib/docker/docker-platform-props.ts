import { TerraformProvider } from 'cdktf';
import { IImageSource } from '../core/images';
import { defineKindByMember } from '../core/model/options/option-kinds';
import { OptionNames } from '../core/model/options/options';
import { RemovalPolicy } from '../core/model/product/removal-policy';
import { ImageOptions } from '../images/image-options';
import { MirrorChoice } from '../images/mirrors';
import { OPTIONS } from './options.generated';

/**
 * Options of a `DockerPlatform`.
 *
 * Whenever hosts or images change, a deploy first adds up the `memoryMiB` of all hosts in the stack,
 * including defaults. It fails if the engine has less, or only warns if no new host needs memory. Without a
 * `memoryMiB`, a RabbitMQ broker counts as 384 MiB, and HAProxy as none. Other stacks do not count.
 *
 * A deploy also fails early if a service needs more open files than the engine allows.
 */
export interface DockerPlatformProps extends ImageOptions {
  /**
   * The IPv4 network to create for the hosts, e.g. `172.29.0.0/24`. It must be free on the engine.
   *
   * The default follows from `networkName`. If the engine or an interface of this computer has it, the deploy
   * stops before any change and names a free one. It cannot see the routes of a VPN. Servers store their
   * addresses in their data, so the state records the default, and a plan with another one is rejected.
   * @default a /24 of 10.213.0.0/16
   */
  readonly subnet?: string;
  /** Where the images come from. @default the deploy pulls or builds the images of this package */
  readonly images?: IImageSource;
  /** Mirrors for building the package's images: `'china'`, or your own. @default the upstream sources */
  readonly mirrors?: MirrorChoice;
  /**
   * Name of the Docker network.
   *
   * Platforms of one stack on one engine need different network names, subnets and cluster names.
   * @default `<stack>-<construct path>`
   */
  readonly networkName?: string;
  /**
   * The address of the Docker engine, as in `DOCKER_HOST`, e.g. `ssh://user@host`.
   *
   * Without it, the deploy follows the current Docker context, including its certificates. Rootless Docker,
   * Colima and Docker Desktop each set a context. Terraform's provider prefers `DOCKER_CONTEXT` to any
   * address and looks it up only in `~/.docker`, so it is an error if that variable names another engine.
   *
   * The first of these that is set selects the engine:
   * - this option, or the `host` or `context` of `provider`
   * - `DOCKER_HOST`
   * - `DOCKER_CONTEXT`, or the context chosen with `docker context use`
   * - the local socket
   *
   * The address must be a plain string, because destroy steps and commands cannot read Terraform variables.
   * @default the engine of `provider`, or else the one that the `docker` command uses
   */
  readonly engine?: string;
  /**
   * A Docker provider that the stack already has. Its `host` and `context` must not be tokens.
   *
   * Create it before the platform.
   * @default the stack's provider for `engine`, or a new one
   */
  readonly provider?: TerraformProvider;
  /**
   * With `delete`, the deploy that removes a host or a cluster deletes its volumes, and a destroy deletes all
   * volumes of the platform, including those that were kept before.
   *
   * Otherwise they stay. A cluster that is declared again reuses them, after a destroy only with the
   * confirmation `takeOver`. The data of a host or service that leaves its cluster is copied to a volume with
   * another name, so a later host starts empty.
   * @default 'retain'
   */
  readonly removalPolicy?: RemovalPolicy;
}

/** The option names of `DockerPlatformProps`, so that misspelt ones are rejected. */
export const DOCKER_PLATFORM_PROPS: OptionNames<DockerPlatformProps> = {
  ...OPTIONS.DockerPlatformProps,
  provider: defineKindByMember('toTerraform', 'a DockerProvider', false),
};
