import { App, TerraformStack } from 'cdktf';
import { setTimeout } from 'node:timers/promises';
import { resourcesAlone } from '../../../e2e/support/resources-alone';
import { TerraformFolder } from '../folder';

/** The parts of a configuration that the tests of the guards change. */
export interface Configuration {
  readonly resource: { readonly terraform_data: Readonly<Record<string, object>> };
  readonly locals?: Readonly<Record<string, unknown>>;
}

/** Declares the constructs of a stack. */
export type Program = (stack: TerraformStack) => unknown;

interface Synthesised extends Configuration {
  readonly terraform: { readonly required_providers?: object };
  readonly data?: { readonly external?: Readonly<Record<string, { readonly program: readonly string[] }>> };
}

/** Turns the `external` data sources of `withoutCommands` into locals, so that their provider is not needed. */
export function withoutExternal(configuration: object): Synthesised {
  const text = JSON.stringify(configuration).replace(/data\.external\.([\w-]+)\.result/g, 'local.$1');
  const parsed = JSON.parse(text) as Synthesised;
  const { external = {}, ...data } = parsed.data ?? {};
  const answers = Object.entries(external).map(
    ([name, { program }]) => [name, JSON.parse(program[1] ?? '') as unknown] as const,
  );
  const blocks = {
    ...parsed,
    terraform: { ...parsed.terraform, required_providers: undefined },
    locals: { ...parsed.locals, ...Object.fromEntries(answers) },
    data,
  };
  // Terraform rejects an empty `resource` or `data`.
  const used = Object.entries(blocks).filter(([, each]) => Object.keys(each).length > 0);
  return Object.fromEntries(used) as unknown as Synthesised;
}

/** Synthesises `stack` without its commands, its backend and the `external` provider. */
export function withoutProviders(stack: TerraformStack): Configuration {
  const { terraform: _, ...configuration } = withoutExternal(resourcesAlone(stack));
  return configuration;
}

/** Synthesises `program` with these variables, without the commands that reach hosts. */
export function configurationOf(program: Program, variables: Record<string, string> = {}): Configuration {
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
  try {
    const stack = new TerraformStack(new App(), 'shop');
    program(stack);
    return withoutProviders(stack);
  } finally {
    vi.unstubAllEnvs();
  }
}

/** Synthesises only the `terraform_data` blocks of `program` whose names match, which need no provider. */
export function stepsOf(program: Program, names: RegExp): Configuration {
  const blocks = Object.entries(configurationOf(program).resource.terraform_data);
  const steps = blocks
    .filter(([name]) => names.test(name))
    .map(([name, block]: [string, { depends_on?: string[] }]): [string, object] => [
      name,
      { ...block, depends_on: block.depends_on?.filter((each) => names.test(each)) },
    ]);
  return { resource: { terraform_data: Object.fromEntries(steps) } };
}

/** A state to which Terraform applies one configuration after another. It is deleted after its test. */
export class GuardedState {
  public readonly folder = new TerraformFolder();

  public constructor() {
    onTestFinished(() => {
      this.folder.remove();
    });
  }

  /** Resolves to Terraform's error on one line, or to an empty string on success. */
  public async apply(configuration: object, ...options: readonly string[]): Promise<string> {
    let hasApplied = true;
    try {
      this.folder.write(configuration);
      this.folder.apply(...options);
      return '';
    } catch (error) {
      hasApplied = (error as Error).message.includes('provisioner error');
      return (error as Error).message.replace(/\s+/g, ' ');
    } finally {
      // The guards distinguish plans by their timestamps, which are whole seconds. Wait for the next second.
      if (hasApplied) await setTimeout(1010 - (Date.now() % 1000));
    }
  }
}
