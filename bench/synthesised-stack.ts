import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { AgentGroup } from '../lib/docker/agent/request';
import { INPUT_VARIABLE } from '../lib/rollout/agent/input';
import { DeclaredGroup, readRequest } from '../lib/rollout/agent/request';
import { parseSynthesisedInput } from '../lib/rollout/stack/synthesised-input';

/** Resources of a synthesised stack by type and by name. */
export type Resources = Readonly<Record<string, Readonly<Record<string, unknown>>>>;

/** The generated file contents of a roll-out, which nobody would write by hand. */
export interface RollOutTexts {
  /** File contents that a plan shows. */
  readonly shown: object;
}

/** A `terraform_data` of the stack. */
export interface DataArguments {
  readonly triggers_replace?: unknown;
  readonly provisioner?: readonly { readonly 'local-exec': LocalExec }[];
}

/** A command that Terraform runs. */
export interface LocalExec {
  readonly command: string;
  readonly environment: Readonly<Record<string, string>>;
}

/** Reads an agent request of the stack in `folder` as the agent does. Values remain Terraform expressions. */
export function requestOf(folder: string, environment: LocalExec['environment']): DeclaredGroup {
  const values = Object.entries(environment).map(([name, value]) => {
    const secret = /^\$\{nonsensitive\(sensitive\(base64encode\((.*)\)\)\)\}$/s.exec(value)?.[1];
    return [name, secret === undefined ? value : Buffer.from(secret).toString('base64')] as const;
  });
  const file = join(folder, parseSynthesisedInput(environment).request ?? '');
  return readRequest(
    { ...Object.fromEntries(values), [INPUT_VARIABLE]: JSON.stringify({ request: file }) },
    true,
  );
}

/** The output of `App.synth()` for one stack. */
export class SynthesisedStack {
  public readonly folder: string;
  public readonly resources: Resources;
  /** Local values by name. */
  public readonly locals: Readonly<Record<string, string>>;

  /** @param directory the output folder of the app, e.g. `cdktf.out` */
  public constructor(directory: string, name: string) {
    this.folder = join(directory, 'stacks', name);
    const text = readFileSync(join(this.folder, 'cdk.tf.json'), 'utf8');
    const { resource, locals = {} } = JSON.parse(text) as {
      readonly resource: Resources;
      readonly locals?: Readonly<Record<string, string>>;
    };
    this.resources = resource;
    this.locals = locals;
  }

  /** All resources of a type. */
  public all(type: string): unknown[] {
    return Object.values(this.resources[type] ?? {});
  }

  public get data(): readonly DataArguments[] {
    return this.all('terraform_data') as DataArguments[];
  }

  /** Extracts the file contents from the roll-out of `group`. */
  public rollOutTexts(group: string): RollOutTexts {
    for (const { provisioner = [], triggers_replace: triggers } of this.data) {
      const { command = '', environment = {} } = provisioner[0]?.['local-exec'] ?? {};
      if (triggers === undefined) continue;
      if (!command.endsWith(' roll-out') || requestOf(this.folder, environment).name !== group) continue;
      const sections = Object.entries(triggers as object).filter(([, value]) => typeof value === 'object');
      return { shown: Object.fromEntries(sections) };
    }
    throw new Error(`the stack has no roll-out of ${group}`);
  }

  /** The local commands that run `action` of the agent, in the order of their resources. */
  public agentCommands(action: string): readonly LocalExec[] {
    return this.data
      // The steps that run only once repeat the command of their group's roll-out.
      .filter(({ triggers_replace: triggers }) => action !== 'roll-out' || triggers !== undefined)
      .flatMap(({ provisioner = [] }) => provisioner)
      .map((each) => each['local-exec'])
      .filter(({ command }) => command.endsWith(` ${action}`));
  }
}

/** The stack `local`. */
export class SynthesisedLocalStack extends SynthesisedStack {
  public constructor(directory: string) {
    super(directory, 'local');
  }

  /** Argument `name` of the resource that `expression` refers to, e.g. `${docker_image.proxy.image_id}`. */
  public argumentOf(expression: string, name: string): string {
    const [, type = '', resource = ''] = /^\$\{(\w+)\.([\w-]+)\.\w+\}$/.exec(expression) ?? [];
    const value = (this.resources[type]?.[resource] as Record<string, unknown> | undefined)?.[name];
    if (typeof value !== 'string') throw new Error(`${expression} refers to nothing that has a ${name}`);
    return value;
  }

  /** Returns the agent's roll-out request for each group. Secrets appear as their Terraform expressions. */
  public agentRequests(): readonly AgentGroup[] {
    return this.agentCommands('roll-out').map(
      ({ environment }) => requestOf(this.folder, environment) as AgentGroup,
    );
  }
}
