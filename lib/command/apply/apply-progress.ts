/** Shows a Terraform apply as hosts and steps. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Block, ConfigurationFile, References } from '../../core/terraform/expressions/references';
import { ApplyMessage, Diagnostic, formatDiagnostic, MessageResource, parseMessage } from './apply-messages';
import { saveState } from './unsaved-state';
import { findConstructPath, spellType } from './resource-names';

type Hook = NonNullable<ApplyMessage['hook']>;

const MAX_SILENCE_MILLISECONDS = 30_000;
/** How much of a failed step's output is repeated, if the output of other steps has followed it. */
const MAX_REPEATED_LINES = 15;
const VERBS: Readonly<Partial<Record<string, readonly [ongoing: string, done: string]>>> = {
  create: ['creating', 'created'],
  update: ['changing', 'changed'],
  delete: ['deleting', 'deleted'],
};
/** The resources that get a line each, with the argument that has their name. */
const REPORTED_RESOURCES: Readonly<
  Partial<Record<string, { readonly noun: string; readonly argument: string }>>
> = {
  alicloud_instance: { noun: 'machine', argument: 'instance_name' },
  alicloud_ecs_disk: { noun: 'disk', argument: 'disk_name' },
};

/** Call `read` with each line of `terraform apply -json`, and then `finish`. */
export class ApplyProgress {
  /** The output of the provisioners, by the address of their resource. */
  private readonly outputs = new Map<string, string[]>();
  private readonly failedSteps = new Set<string>();
  private readonly errors: Diagnostic[] = [];
  private readonly printedOnce = new Set<string>();
  /** The resource whose provisioner has printed the last line. */
  private lastSource: string | undefined;
  private printedAt = Date.now();
  private configuration: References | undefined;

  /** @param directory the folder of the synthesised stack */
  public constructor(private readonly directory: string) {}

  public read(line: string): void {
    const message = parseMessage(line);
    if (message === undefined) {
      if (line.trim() !== '') this.print(line, 'error');
      return;
    }
    const { type, hook, diagnostic, changes, state } = message;
    if (hook !== undefined) this.readHook(type, hook);
    else if (diagnostic?.severity === 'error') this.errors.push(diagnostic);
    else if (diagnostic !== undefined) this.printOnce(formatDiagnostic(diagnostic), 'error');
    else if (changes?.operation === 'apply' && changes.add + changes.change + changes.remove === 0)
      this.print('No changes.');
    else if (type === 'log') this.print(message['@message'], 'error');
    if (state !== undefined) this.print(saveState(state), 'error');
  }

  /** Prints the errors, so that the output ends with them. */
  public finish(): void {
    const failures = this.errors.map((error) => ({ error, step: this.findFailedStep(error) }));
    // The output of a step that has printed last already ends with its cause.
    const unseen = failures.filter(({ step }) => step === undefined || step !== this.lastSource);
    for (const { error, step } of unseen) {
      const lines = this.outputs.get(step ?? '')?.slice(-MAX_REPEATED_LINES);
      const repeated = lines && ['Error: a step has failed. Its last lines were:', ...lines].join('\n  ');
      this.printOnce(repeated ?? formatDiagnostic(error), 'error');
    }
  }

  private readHook(type: string | undefined, hook: Hook): void {
    const { resource, output = '', action = '', elapsed_seconds: seconds = 0 } = hook;
    // local-exec begins with its command line.
    if (type === 'provision_progress' && !output.startsWith('Executing: [')) {
      this.print(output);
      this.outputs.getOrInsert(resource.addr, []).push(output);
      this.lastSource = resource.addr;
    }
    if (type === 'provision_errored') this.failedSteps.add(resource.addr);
    const [ongoing, done] = VERBS[action] ?? [];
    if (ongoing === undefined) return;
    const isStep = resource.resource_type === 'terraform_data';
    if (type === 'apply_start' && !isStep) this.printOnce(`${this.nameResource(hook)}: ${ongoing}`);
    if (type === 'apply_complete' && resource.resource_type in REPORTED_RESOURCES)
      this.print(`${this.nameResource(hook)}: ${done} after ${seconds} s`);
    // The error of a deletion does not name its resource.
    if (type === 'apply_errored' && !isStep) this.print(`${this.nameResource(hook)}: ${ongoing} has failed`);
    if (type === 'apply_progress' && Date.now() - this.printedAt >= MAX_SILENCE_MILLISECONDS)
      this.print(`${this.nameResource(hook)}: still ${isStep ? 'running' : ongoing} after ${seconds} s`);
  }

  /**
   * Returns the address of the step whose output `error` only repeats. Not every error has an address.
   * A program that was killed has not said why, so its error is needed.
   */
  private findFailedStep({ detail = '' }: Diagnostic): string | undefined {
    if (!detail.includes(': exit status 1. Output: ')) return undefined;
    const endsWithOutput = (address: string): boolean => {
      const last = this.outputs.get(address)?.at(-1);
      return last !== undefined && detail.trimEnd().endsWith(last);
    };
    const step = [...this.failedSteps].find(endsWithOutput);
    // Several steps may end with the same advice, and each has an error of its own.
    this.failedSteps.delete(step ?? '');
    return step;
  }

  /** Returns e.g. `machine orders-1`, `Docker volume`, or the construct path of a step. */
  private nameResource({ resource, id_value: id }: Hook): string {
    const { resource_type: type, resource_name: name } = resource;
    if (type === 'terraform_data') return findConstructPath(this.findBlock(resource)) ?? name;
    const named = REPORTED_RESOURCES[type];
    if (named === undefined) return spellType(type);
    const declared = this.findBlock(resource)?.[named.argument];
    return `${named.noun} ${typeof declared === 'string' && !declared.includes('${') ? declared : (id ?? name)}`;
  }

  private findBlock({
    module,
    resource_type: type,
    resource_name: name,
  }: MessageResource): Block | undefined {
    const path = join(this.directory, 'cdk.tf.json');
    if (module !== '' || !existsSync(path)) return undefined;
    this.configuration ??= new References(JSON.parse(readFileSync(path, 'utf8')) as ConfigurationFile);
    return this.configuration.findBlock(`${type}.${name}`);
  }

  private printOnce(text: string, stream?: 'error'): void {
    if (!this.printedOnce.has(text)) this.print(text, stream);
    this.printedOnce.add(text);
  }

  private print(text: string, stream: 'log' | 'error' = 'log'): void {
    console[stream](text);
    this.printedAt = Date.now();
    this.lastSource = undefined;
  }
}
