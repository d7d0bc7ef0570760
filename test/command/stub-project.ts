import { TerraformStack } from 'cdktf';
import { Command } from 'commander';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { PassThrough } from 'node:stream';
import * as projects from '../../lib/command/project/project';
import { StateResource } from '../../lib/core/terraform/cli/state-file';
import * as terraform from '../../lib/core/terraform/cli/terraform-process';
import { Block } from '../../lib/core/terraform/expressions/references';
import * as agents from '../../lib/rollout/stack/stack-agents';
import { writeStack } from '../written-stack';

type Operation = Parameters<typeof agents.runAgent>[1];

/** What a command finds. */
export interface Scene {
  /** The agents' answers by operation. An error is thrown. */
  readonly answers?: Partial<Record<Operation['command'], unknown>>;
  /** The operation whose agent exits with 1. @default none */
  readonly failing?: Operation['command'];
  /** @default all declared resources */
  readonly state?: readonly StateResource[];
  /** The `resource_changes` of each plan. @default none */
  readonly changes?: readonly object[];
  /** The data sources that each plan has read. @default none */
  readonly dataSources?: readonly object[];
  /** What the user types. @default there is no terminal */
  readonly typed?: string;
}

/** What a command has done. */
export interface Outcome {
  /** Its error, and all its error output. */
  error: string;
  output: string;
  /** What the agents were told to do, without questions. */
  readonly operations: Operation[];
  /** The variables that Terraform or an agent has got for a change. */
  variables: Readonly<Record<string, string | undefined>>;
  /** The options of each plan that was applied. */
  readonly applied: string[][];
  /** The resources that had `prevent_destroy` during the last plan. */
  protectedInPlan: readonly string[];
  /** The steps that a condition could repeat in the last plan. */
  repeatableInPlan: readonly string[];
  isStateWritten: boolean;
}

/** Runs commands on a synthesised stack, with stubs for Terraform and the agents. Create it outside a test. */
export class StubProject {
  private directory = '';

  public constructor(program: (stack: TerraformStack) => unknown) {
    beforeAll(() => {
      const outdir = mkdtempSync(join(tmpdir(), 'brokers-project-'));
      this.directory = writeStack((app) => {
        const stack = new TerraformStack(app, 'shop');
        program(stack);
        return stack;
      }, outdir);
      return () => {
        rmSync(outdir, { recursive: true });
      };
    });
  }

  /** Returns a state with all declared resources. The id of each is its name. */
  public createState(): readonly StateResource[] {
    return listBlocks(this.directory).map(({ type, name, block }) => {
      const attributes = { ...block, id: name, input: { value: block['input'] } };
      return { mode: 'managed', type, name, instances: 'for_each' in block ? [] : [{ attributes }] };
    });
  }

  public async run(command: Command, line: string, scene: Scene = {}): Promise<Outcome> {
    const outcome: Outcome = {
      error: '',
      output: '',
      operations: [],
      variables: {},
      applied: [],
      protectedInPlan: [],
      repeatableInPlan: [],
      isStateWritten: false,
    };
    const project = Reflect.construct(projects.Project, [dirname(this.directory)]) as projects.Project;
    vi.spyOn(projects.Project, 'synthesise').mockReturnValue(project);
    vi.spyOn(projects.Project, 'forDeploy').mockReturnValue(project);
    vi.spyOn(projects.Project, 'forReading').mockReturnValue(project);
    vi.spyOn(projects, 'temporaryFolder').mockReturnValue(this.directory);
    vi.spyOn(projects, 'findOutputFolder').mockReturnValue(this.directory);
    stubProcess(scene, outcome);
    stubAgents(scene, outcome);
    stubTerraform({ state: this.createState(), ...scene }, outcome);
    const { exitCode } = process;
    try {
      await command.exitOverride().parseAsync(line.split(' ').filter(Boolean), { from: 'user' });
    } catch (error) {
      outcome.error += (error as Error).message;
    } finally {
      process.exitCode = exitCode;
      vi.restoreAllMocks();
    }
    return outcome;
  }
}

function listBlocks(directory: string): readonly { type: string; name: string; block: Block }[] {
  const { resource } = JSON.parse(readFileSync(join(directory, 'cdk.tf.json'), 'utf8')) as {
    readonly resource: Record<string, Record<string, Block>>;
  };
  return Object.entries(resource).flatMap(([type, blocks]) =>
    Object.entries(blocks).map(([name, block]) => ({ type, name, block })),
  );
}

function stubProcess({ typed }: Scene, outcome: Outcome): void {
  const input = Object.assign(new PassThrough(), { isTTY: typed !== undefined });
  input.write(`${typed ?? ''}\n`);
  vi.spyOn(process, 'stdin', 'get').mockReturnValue(input as never);
  vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  // Commands keep their signal listeners until the process ends.
  vi.spyOn(process, 'on').mockReturnThis();
  vi.spyOn(console, 'log').mockImplementation((line: string) => {
    outcome.output += `${line}\n`;
  });
  vi.spyOn(console, 'error').mockImplementation((line: string) => {
    outcome.error += line;
  });
}

function stubAgents({ answers = {}, failing }: Scene, outcome: Outcome): void {
  vi.spyOn(agents, 'askAgent').mockImplementation((_, { command }) => {
    const answer = answers[command] ?? new Error(`the test has no answer to ${command}`);
    return answer instanceof Error ? Promise.reject(answer) : Promise.resolve(answer as never);
  });
  vi.spyOn(agents, 'runAgent').mockImplementation(({ values = {} }, operation) => {
    outcome.variables = values;
    outcome.operations.push(operation);
    return Promise.resolve(Number(operation.command === failing));
  });
}

function stubTerraform({ state, changes, dataSources }: Scene, outcome: Outcome): void {
  let plan: string[] = [];
  const shown = {
    resource_changes: changes,
    prior_state: { values: { root_module: { resources: dataSources } } },
  };
  const run = (folder: string, [action, ...args]: readonly string[]): Promise<string> => {
    if (action === 'plan') {
      plan = args.filter((each) => !each.startsWith('-out='));
      outcome.repeatableInPlan = listBlocks(folder)
        .filter(({ block }) => /\btimestamp\(/.test(JSON.stringify(block['triggers_replace'] ?? '')))
        .map(({ name }) => name);
      outcome.protectedInPlan = listBlocks(folder)
        .filter(({ block }) => (block['lifecycle'] as Block | undefined)?.['prevent_destroy'] === true)
        .map(({ type, name }) => `${type}.${name}`);
    }
    if (action === 'apply') outcome.applied.push(plan);
    if (args[0] === 'push') outcome.isStateWritten = true;
    return Promise.resolve(JSON.stringify(action === 'show' ? shown : { resources: state }));
  };
  vi.spyOn(terraform, 'runTerraform').mockImplementation(run);
  vi.spyOn(terraform, 'streamTerraform').mockImplementation((folder, args, variables = {}) => {
    outcome.variables = variables;
    return run(folder, args).then(() => 0);
  });
}
