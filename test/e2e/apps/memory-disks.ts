import { Volume } from '@cdktf/provider-docker/lib/volume';
import { TerraformStack } from 'cdktf';
import { IConstruct } from 'constructs';
import { TerraformData } from '../../../lib/core/terraform/blocks/terraform-data';
import { NETWORK_LABEL, STACK_LABEL } from '../../../lib/docker/agent/labels';
import { DockerGroup } from '../../../lib/docker/docker-group';
import { DockerPlatform } from '../../../lib/docker/docker-platform';

/**
 * Creates the volumes within `scope` before the agent does, with options of the local driver.
 * @param optionsOf returns undefined for an ordinary volume
 */
export function createVolumes(
  scope: IConstruct,
  optionsOf: (name: string) => Record<string, string> | undefined,
): void {
  const groups = scope.node.findAll().filter((each) => each instanceof DockerGroup);
  const volumes = groups.flatMap((group) => [...group.volumes.keys()].map((name) => ({ group, name })));
  for (const { group, name } of volumes) {
    const driverOpts = optionsOf(name);
    if (driverOpts === undefined) continue;
    const { node, networkName } = group.node.scope as DockerPlatform;
    const labels = [
      { label: STACK_LABEL, value: TerraformStack.of(group).node.id },
      { label: NETWORK_LABEL, value: networkName },
    ];
    const findSteps = (id: string): TerraformData[] =>
      [node.findChild(id)].filter((each) => each instanceof TerraformData);
    const dependsOn = findSteps('preflight-checks');
    const volume = new Volume(group, `own.${name}`, { name, driverOpts, labels, dependsOn });
    for (const list of findSteps('declared.volumes')) list.addDependency(volume);
  }
}

/** Turns volumes of `stack` into a tmpfs, so that a test can fill them. Takes one size, or one by name. */
export function useMemoryDisks(
  stack: TerraformStack,
  sizeMiB: number | Readonly<Record<string, number>> | undefined,
): void {
  createVolumes(stack, (name) => {
    const size = typeof sizeMiB === 'object' ? sizeMiB[name] : sizeMiB;
    return size === undefined ? undefined : { type: 'tmpfs', device: 'tmpfs', o: `size=${size}m` };
  });
}

/** Puts all volumes on ext4 block devices if the variable `DEVICES` is set. It has their paths by volume. */
export function useDevices(scope: IConstruct): void {
  const given = process.env['DEVICES'];
  if (given === undefined) return;
  const devices = JSON.parse(given) as Readonly<Record<string, string>>;
  createVolumes(scope, (name) => ({ type: 'ext4', device: devices[name] ?? 'none', o: 'noinit_itable' }));
}
