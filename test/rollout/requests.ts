import { TerraformStack, Testing } from 'cdktf';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { RequestFile } from '../../lib/rollout/delivery/request-file';

/** Has the requests of all stacks of a test file. Their names differ by their digests. */
export const REQUESTS = mkdtempSync(join(tmpdir(), 'requests-'));

/** Synthesises a stack in memory, and writes its requests to `REQUESTS`. */
export function synthWithRequests(stack: TerraformStack): string {
  const text = Testing.synth(stack, true);
  for (const each of stack.node.findAll()) if (each instanceof RequestFile) each.write(REQUESTS);
  return text;
}

/** Values by section and name. */
export type Shown = Record<string, Record<string, unknown>>;

/** Joins what a roll-out's resource shows for all hosts and for `host`. */
function shownFor(byHost: unknown, host: string): Shown {
  const { 'all hosts': shared = {}, [host]: own } = byHost as Record<string, Shown | undefined>;
  if (own === undefined) throw new Error(`nothing is shown for ${host}`);
  const sections = Object.keys({ ...shared, ...own });
  return Object.fromEntries(sections.map((name) => [name, { ...shared[name], ...own[name] }]));
}

/** Finds among `resources` what a plan shows for a service of `host`, by default its first one. */
export function shownService(resources: object | undefined, host: string, service?: string): Shown {
  const all = Object.values(resources ?? {}) as {
    triggers_replace?: { services?: Record<string, object> };
  }[];
  const [, byHost = {}] =
    all
      .flatMap((resource) => Object.entries(resource.triggers_replace?.services ?? {}))
      .find(([name, hosts]) => host in hosts && name === (service ?? name)) ?? [];
  return shownFor(byHost, host);
}

/** Finds among `resources` what a plan shows for the machine of `host`. */
export function shownMachine(resources: object | undefined, host: string): Shown {
  const all = Object.values(resources ?? {}) as { triggers_replace?: { machines?: object } }[];
  return shownFor(
    all.map((resource) => resource.triggers_replace?.machines ?? {}).find((hosts) => host in hosts) ?? {},
    host,
  );
}
