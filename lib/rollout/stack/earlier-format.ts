/**
 * Keeps commands from changing hosts of an earlier format, whose scripts may ignore an option or lack a
 * safety check. Only a deploy knows such hosts.
 *
 * Terraform records the format as soon as an apply begins. So a deploy that fails, e.g. because the cluster
 * needs `recover` or `admit`, makes those commands available.
 */
import { basename } from 'node:path';
import { FORMAT_GUARD } from '../../core/model/deployment/deployment-format';
import { readState } from '../../core/terraform/cli/stack-state';
import { instancesIn, StateResource } from '../../core/terraform/cli/state-file';
import { DeclaredGroup } from '../agent/request';
import { completeDeployCommands } from './deploy-command';
import { manifestIn, readRequestOf } from './manifest';

/**
 * A state that cannot be read passes, since `readStateIds` reports that.
 * @param directory of the synthesised stack
 * @throws Error if the stack was last deployed in an earlier format
 */
export async function assertDeployedInCurrentFormat(directory: string): Promise<void> {
  const resources = await readResources(directory);
  if (instancesIn(resources, FORMAT_GUARD).length > 0 || !hasDeployment(resources, directory)) return;
  const stack = basename(directory);
  throw new Error(
    `Stack ${stack} was deployed in an earlier format, so this command has changed nothing.\n` +
      `Deploy first: ${completeDeployCommands(`npx cdktf deploy ${stack}`, directory)}`,
  );
}

async function readResources(directory: string): Promise<readonly StateResource[]> {
  try {
    const { resources = [] } = JSON.parse(await readState(directory)) as {
      readonly resources?: readonly StateResource[];
    };
    return resources;
  } catch {
    return [];
  }
}

/** Ignores the user's own resources. Format 1 had no roll-out, so its hosts are found by their names. */
function hasDeployment(resources: readonly StateResource[], directory: string): boolean {
  const entries = manifestIn(directory);
  const hosts = entries
    .filter(({ kind }) => kind === 'group')
    .flatMap((entry) => (readRequestOf(entry, directory) as DeclaredGroup).hosts.map(({ name }) => name));
  return (
    entries.some(({ resource }) => instancesIn(resources, resource).length > 0) ||
    resources
      .filter(
        ({ mode, type }) => mode === 'managed' && ['alicloud_instance', 'docker_container'].includes(type),
      )
      .flatMap(({ instances }) => instances)
      .some(({ attributes }) => hosts.includes(nameOf(attributes)))
  );
}

function nameOf(attributes: object): string {
  const { instance_name: instance, name = '' } = attributes as Partial<Record<string, string>>;
  return instance ?? name;
}
