import { TerraformStack, Testing } from 'cdktf';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { INPUT_VARIABLE } from '../../lib/rollout/agent/input';
import { DeclaredGroup, DeclaredService, readRequest } from '../../lib/rollout/agent/request';
import { RequestFile } from '../../lib/rollout/delivery/request-file';
import { PLACEMENT } from '../../lib/rollout/delivery/shown-group';
import { rollOutsAmong, Triggers } from './announced';

/**
 * The folder with the requests of all test files that a worker has run. Look up a request by its file name,
 * which contains its digest.
 */
export const REQUESTS = mkdtempSync(join(tmpdir(), 'requests-'));

/** Synthesises a stack in memory, and writes its requests to `folder`. */
export function synthWithRequests(stack: TerraformStack, folder = REQUESTS): string {
  const text = Testing.synth(stack, true);
  for (const each of stack.node.findAll()) if (each instanceof RequestFile) each.write(folder);
  return text;
}

interface Step {
  readonly triggers_replace?: unknown;
  readonly provisioner?: readonly {
    readonly 'local-exec': { readonly environment: Record<string, string> };
  }[];
}

/** Finds among `resources` the roll-out of `host`. */
function findRollOut(resources: object | undefined, host: string): Step & { triggers_replace: Triggers } {
  const found = (Object.values(resources ?? {}) as Step[]).find((step) =>
    rollOutsAmong([step.triggers_replace]).some((group) =>
      Object.keys(group[PLACEMENT]).some((place) => place.endsWith(` on ${host}`)),
    ),
  );
  if (found === undefined) throw new Error(`${host} has no roll-out`);
  return found as Step & { triggers_replace: Triggers };
}

/**
 * Reads a service of `host`, by default its first one, from the request in `REQUESTS`. A value that only
 * Terraform knows appears as its expression.
 */
export function deliveredService(
  resources: object | undefined,
  host: string,
  name?: string,
): DeclaredService {
  const { environment = {} } = findRollOut(resources, host).provisioner?.[0]?.['local-exec'] ?? {};
  const [path = ''] = /requests\/[\w-]+\.json/.exec(environment[INPUT_VARIABLE] ?? '') ?? [];
  const { hosts } = readRequest({ ...environment }, true, join(REQUESTS, path));
  const service = hosts
    .find((each) => each.name === host)
    ?.services.find((each) => each.name === (name ?? each.name));
  if (service === undefined) throw new Error(`${host} has no such service`);
  return service;
}

/** Returns the texts of that service's files by their paths. */
export function deliveredTexts(resources: object | undefined, host: string): Record<string, string> {
  return Object.fromEntries(deliveredService(resources, host).files.map(({ path, text }) => [path, text]));
}

/** Finds among `resources` what a plan shows for the group of `host`. */
export function shownGroup(resources: object | undefined, host: string): Triggers {
  return findRollOut(resources, host).triggers_replace;
}

/** Lists the texts of all files that the hosts of a stack get, or only of those that end in `suffix`. */
export function listDeliveredTexts(stack: TerraformStack, suffix = ''): readonly string[] {
  return stack.node
    .findAll()
    .flatMap((each) =>
      each instanceof RequestFile ? ((each.describe() as Partial<DeclaredGroup>).hosts ?? []) : [],
    )
    .flatMap(({ services }) => services.flatMap(({ files }) => files))
    .flatMap(({ path, text }) => (path.endsWith(suffix) ? text : []));
}
