import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { AgentRequest } from '../lib/docker/agent/request';
import { Resources } from '../lib/rollout/status/agent-environment';
import { requestOf } from './agent-request';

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

/** What `App.synth()` wrote for one stack. */
export class SynthesisedStack {
  public readonly resources: Resources;
  /** Local values by name. */
  public readonly locals: Readonly<Record<string, string>>;

  /** @param directory the output folder of the app, e.g. `cdktf.out` */
  public constructor(directory: string, name: string) {
    const text = readFileSync(join(directory, 'stacks', name, 'cdk.tf.json'), 'utf8');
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

  /** The local commands that run `action` of the agent, in the order of their resources. */
  public agentCommands(action: string): readonly LocalExec[] {
    return this.data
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

  /** The request that the agent gets for each group when it rolls it out. The value of a secret is its expression. */
  public agentRequests(): readonly AgentRequest[] {
    return this.agentCommands('roll-out').map(({ environment }) => requestOf(this.resources, environment));
  }
}
