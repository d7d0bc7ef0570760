import { TerraformStack, Testing } from 'cdktf';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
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

/** Values by section and name. */
export type Shown = Record<string, Record<string, unknown>>;

/** Merges what a roll-out resource shows for all hosts and for `host`, regardless of the effect. */
function shownFor(group: Triggers | undefined, byHost: object | undefined, host: string): Shown {
  if (group === undefined || byHost === undefined) throw new Error(`nothing is shown for ${host}`);
  const [, address = ''] =
    Object.entries(group[PLACEMENT]).find(([place]) => place.endsWith(` on ${host}`)) ?? [];
  const text = JSON.stringify(byHost).replaceAll('<host>', host).replaceAll('<address>', address);
  const { 'all hosts': shared = {}, [host]: own = {} } = JSON.parse(text) as Record<
    string,
    Record<string, Shown>
  >;
  const joined: Shown = {};
  for (const sections of [...Object.values(shared), ...Object.values(own)])
    for (const [name, values] of Object.entries(sections)) joined[name] = { ...joined[name], ...values };
  return joined;
}

/** Finds among `resources` the triggers of the roll-out of `host`. */
function groupOf(resources: object | undefined, host: string): Triggers | undefined {
  const all = Object.values(resources ?? {}) as { triggers_replace?: unknown }[];
  return rollOutsAmong(all.map((each) => each.triggers_replace)).find((group) =>
    Object.keys(group[PLACEMENT]).some((place) => place.endsWith(` on ${host}`)),
  );
}

/** Finds among `resources` what a plan shows for a service of `host`, by default its first one. */
export function shownService(resources: object | undefined, host: string, service?: string): Shown {
  const group = groupOf(resources, host);
  const [, byHost] =
    Object.entries(group?.services ?? {}).find(
      ([name]) => name === (service ?? name) && group?.[PLACEMENT][`${name} on ${host}`] !== undefined,
    ) ?? [];
  return shownFor(group, byHost, host);
}

/** Finds among `resources` what a plan shows for the machine of `host`. */
export function shownMachine(resources: object | undefined, host: string): Shown {
  const group = groupOf(resources, host);
  return shownFor(group, group?.machines, host);
}
