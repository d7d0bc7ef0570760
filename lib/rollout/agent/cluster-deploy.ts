/** Passes to a roll-out what the Terraform state and the environment variables say about its cluster. */
import { randomBytes } from 'node:crypto';
import { IGroupControl } from '../rules/control';
import { ClusterDeploy, START_EMPTY_VARIABLE, withClusterId } from '../rules/identity-check';
import { Run } from '../rules/targets';
import { readInput, requireMember } from './input';
import {
  addMarkerFile,
  hasMarkerFile,
  nameDataMarker,
  removeMarkerFile,
} from '../../compatibility/marker-files';
import { DeclaredGroup } from './request';

/** The action of every agent that calls `recordFirstDeploy`. */
export const FIRST_DEPLOY = 'first-deploy';

type NamedGroup = Pick<DeclaredGroup, 'name' | 'stack'>;

/** Whether `BROKERS_START_EMPTY` names the cluster. */
export function startsEmpty(name: string): boolean {
  return (process.env[START_EMPTY_VARIABLE] ?? '').split(/[\s,]+/).includes(name);
}

/** Lists the commands that start a cluster without its data, and restore its backup. */
export function recoveryOf({
  name,
  stack,
  backup,
}: NamedGroup & Pick<DeclaredGroup, 'backup'>): readonly string[] {
  return [
    `${START_EMPTY_VARIABLE}=${name} npx cdktf deploy ${stack}`,
    ...(backup === undefined ? [] : [`npx cdktf-brokers restore ${stack} ${name}`]),
  ];
}

/**
 * Records on this computer that a cluster is new, until its roll-out succeeds.
 * The Terraform state has the cluster even if its first deploy fails before any disk has an id.
 */
export function recordFirstDeploy(): void {
  addMarkerFile(firstDeployMarker(requireMember(readInput(), 'cluster').id));
}

/** Calls `withClusterId` with the settings from this process's environment. */
export async function deployCluster(
  group: DeclaredGroup,
  run: Run,
  work: (group: IGroupControl) => Promise<void>,
  ofPlatform: Pick<ClusterDeploy, 'stopUnrecorded'> = {},
): Promise<void> {
  const { id: resource = '', createdAt: created = '', plannedAt: planned = '' } = readInput().cluster ?? {};
  const deploy = {
    isNewInState: created === planned || hasMarkerFile(firstDeployMarker(resource)),
    startsEmpty: startsEmpty(group.name),
    sinceSeconds: Date.parse(created) / 1000 || 0,
    recovery: recoveryOf(group),
    newId: () => randomBytes(16).toString('hex'),
  };
  await withClusterId(run, { ...deploy, ...ofPlatform }, work);
  removeMarkerFile(firstDeployMarker(resource));
  removeMarkerFile(nameDataMarker(group));
}

function firstDeployMarker(resource: string): string {
  return `first-deploy-${resource}`;
}
