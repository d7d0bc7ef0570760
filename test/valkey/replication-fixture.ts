import { TerraformStack } from 'cdktf';
import { Images } from '../../lib/core/images';
import { GroupSpec, HostSpec } from '../../lib/core/model/hosts/host';
import { IPlacedGroup } from '../../lib/core/platform';
import { DockerPlatform } from '../../lib/docker/docker-platform';
import { ValkeyReplication, ValkeyReplicationProps } from '../../lib/valkey';
import { stack } from '../docker/fixture';

/** Records the group specs that constructs place. */
class KeepingPlatform extends DockerPlatform {
  public readonly specs: (() => GroupSpec)[] = [];

  public override place(...args: Parameters<DockerPlatform['place']>): IPlacedGroup {
    this.specs.push(args[0]);
    return super.place(...args);
  }
}

/** A `ValkeyReplication`, with accessors for what it places on the platform. */
export interface Made {
  readonly scope: TerraformStack;
  readonly platform: DockerPlatform;
  readonly valkey: ValkeyReplication;
  readonly hosts: () => readonly HostSpec[];
  /** Text of a file on the second host. */
  readonly file: (service: string, name: string) => string;
}

/** Creates the `ValkeyReplication` `valkey` on Docker. */
export function made(props: Partial<ValkeyReplicationProps> = {}): Made {
  const scope = stack();
  const images = Images.onEngine({ valkey: 'valkey:test', proxy: 'proxy:test' });
  const platform = new KeepingPlatform(scope, 'docker', { subnet: '172.29.0.0/24', images });
  const valkey = new ValkeyReplication(scope, 'valkey', { platform, ...props });
  const hosts = () => platform.specs.flatMap((spec) => spec().hosts);
  const file = (service: string, name: string): string =>
    hosts()[1]
      ?.services.find((each) => each.name === service)
      ?.files.find(({ path }) => path === `/etc/valkey/${name}`)?.text ?? '';
  return { scope, platform, valkey, hosts, file };
}
