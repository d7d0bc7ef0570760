import { App } from 'cdktf';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { EnvironmentStack, parseSettings } from '../../../lib/environments';
import { RequestFile } from '../../../lib/rollout/delivery/request-file';
import { all, Synthesised, synthesised } from '../../stacks/synthesised';

export function stackOf(values: unknown): EnvironmentStack {
  return new EnvironmentStack(new App(), 'prod', parseSettings('prod.yaml', values));
}

/** Synthesises `values`. `text` has the stack and its requests, without quotes, escapes and spaces. */
export function build(values: unknown): { readonly json: Synthesised; readonly text: string } {
  const stack = stackOf(values);
  const json = synthesised(stack);
  const requests = mkdtempSync(join(tmpdir(), 'requests-'));
  for (const each of stack.node.findAll()) if (each instanceof RequestFile) each.write(requests);
  const files = readdirSync(requests, { recursive: true, encoding: 'utf8' }).filter((name) =>
    name.endsWith('.json'),
  );
  const texts = [JSON.stringify(json), ...files.map((name) => readFileSync(join(requests, name), 'utf8'))];
  rmSync(requests, { recursive: true });
  return { json, text: texts.join().replace(/\\+n|["\\\s]/g, '') };
}

/** Returns an argument of each machine, by the machine's name. */
export function readMachines(json: Synthesised, argument: string): Record<string, unknown> {
  return Object.fromEntries(
    all(json, 'alicloud_instance').map((each) => [String(each['instance_name']), each[argument]]),
  );
}

/** Synthesises `values`, and lists the warnings. */
export function listWarnings(values: unknown): readonly string[] {
  const stack = stackOf(values);
  synthesised(stack);
  return stack.node
    .findAll()
    .flatMap(({ node }) => node.metadata)
    .flatMap(({ type, data }) => (type === '@cdktf/warn' ? String(data) : []));
}

/** Returns the JSON of what a plan shows of a group on ECS, without quotes, escapes and spaces. */
export function readRollOut({ resource }: Synthesised, group: string): string {
  const [, rollOut] =
    Object.entries(resource['terraform_data'] ?? {}).find(([id]) =>
      id.includes(`ecs_${group}_roll-out_hosts-serve`),
    ) ?? [];
  return JSON.stringify(rollOut).replace(/\\+n|["\\\s]/g, '');
}
