import { App, Fn, TerraformOutput, TerraformStack } from 'cdktf';
import { IImageSource } from '../../../lib/core/images';
import { Secret } from '../../../lib/core/secret';
import { DockerPlatform } from '../../../lib/docker/docker-platform';
import { SshPlatform } from '../../../lib/ssh/ssh-platform';

/** Says where a stack of a test runs. */
export interface Place {
  /** Prefix of all host names, so that tests never meet each other's containers. */
  readonly prefix: string;
  readonly subnet: string;
}

/** Makes the stack `local` with a Docker platform. */
export function dockerStack(
  app: App,
  { prefix, subnet }: Place,
  images?: IImageSource,
  network = 'network',
): { readonly stack: TerraformStack; readonly platform: DockerPlatform } {
  const stack = new TerraformStack(app, 'local');
  const platform = new DockerPlatform(stack, 'docker', {
    subnet,
    ...(images && { images }),
    networkName: `${prefix}-${network}`,
  });
  return { stack, platform };
}

/** Says how simulated servers are reached. */
export interface ServersPlace {
  readonly machines: readonly string[];
  readonly sshConfig: string;
}

/** Makes the stack `local` with an SSH platform. */
export function serversStack(
  app: App,
  { machines, sshConfig }: ServersPlace,
  images?: IImageSource,
): { readonly stack: TerraformStack; readonly platform: SshPlatform } {
  const stack = new TerraformStack(app, 'local');
  return {
    stack,
    platform: new SshPlatform(stack, 'servers', { machines, sshConfig, ...(images && { images }) }),
  };
}

/** Adds outputs that no command prints. Tests read them from the state. */
export function addOutputs(stack: TerraformStack, outputs: Readonly<Record<string, unknown>>): void {
  for (const [name, value] of Object.entries(outputs))
    new TerraformOutput(stack, name, { value, sensitive: true, staticId: true });
}

/** Has Terraform read a certificate and its key, so that only the nodes can check them. */
export function unreadPair(paths: { readonly certificate: string; readonly key: string }): {
  certificate: Secret;
  key: Secret;
} {
  return { certificate: Secret.of(Fn.file(paths.certificate)), key: Secret.of(Fn.file(paths.key)) };
}
