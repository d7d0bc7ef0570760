import { Lazy } from 'cdktf';
import { Construct } from 'constructs';
import { TerraformData } from '../core/terraform/blocks/terraform-data';
import { AgentProgram } from '../rollout/delivery/agent-program';
import { ComputedValue } from '../rollout/delivery/input-template';
import { DockerInput } from './agent/input';
import { RemovablePlatform } from './agent/request';
import { OWN_STATE } from './docker-group';
import { PlacedGroups } from './placed-groups';

/** Parts of its platform that the list of volumes needs. */
interface VolumeListProps {
  readonly platform: RemovablePlatform;
  readonly groups: PlacedGroups;
  /** Id of the state, a token. */
  readonly state: string;
  readonly preflight: TerraformData;
  readonly agent: AgentProgram;
}

/**
 * Creates the resource that is replaced when volumes are added or removed. Its destroy step keeps or deletes
 * the removed ones. It precedes all containers, so the step runs after theirs were removed.
 */
export function createVolumeList(
  scope: Construct,
  { platform, groups, state, preflight, agent }: VolumeListProps,
): TerraformData {
  const listGroups = (): Record<string, string> =>
    Object.fromEntries(groups.volumes.map(({ name, group }) => [name, group]));
  const volumes = {
    previous: ComputedValue.fromExpression('self.triggers_replace.volumes'),
    declared: () => Object.keys(listGroups()),
    groups: () => groups.names,
  };
  // No group has a dot in its name.
  return new TerraformData(scope, 'declared.volumes', {
    input: state,
    triggersReplace: Lazy.anyValue({ produce: () => ({ volumes: listGroups() }) }),
    dependsOn: [preflight],
    provisioners: [agent.onDestroy<DockerInput>('release-volumes', { platform, volumes, ...OWN_STATE })],
  });
}
