/** Collects the confirmations of a stack from the code, its context and the variables of the synth. */
import { Annotations, TerraformStack } from 'cdktf';
import { Construct, IConstruct } from 'constructs';
import { commandPrefix } from '../../model/command-prefix';
import {
  CONFIRM_CONTEXT,
  CONFIRMATION_VARIABLES,
  ConfirmationKind,
  Confirmations,
  parseList,
  readVariable,
} from '../../model/deployment/confirmation';
import { ValidationError } from '../../model/errors';
import { isOfKind, kindOf, REQUIRED_OBJECT } from '../../model/options/option-kinds';
import { assertOptions } from '../../model/options/options';
import { isToken, UNKNOWN_VALUE } from '../../model/options/unresolved';
import { nearest } from '../../model/text/nearest';

const ID = 'cdktf-brokers.confirmations';
const KINDS = Object.keys(CONFIRMATION_VARIABLES) as readonly ConfirmationKind[];
/** No state can record that these were used, so an id ties each to what its error was about. */
const WITH_ID: readonly ConfirmationKind[] = ['keyCopied', 'takeOver', 'without'];

type Entry = readonly [kind: ConfirmationKind, entry: string];

/**
 * Allows steps of `stack` that may lose data, in the code, where a pull request shows them. The error that
 * rejects such a step prints the entry to add. `Confirmations` says how long each entry is valid.
 *
 * You can repeat a failed deploy with the same entry. To confirm `startEmpty` or `new` again, append an entry
 * with another label, which may be any word. An entry also becomes valid again if you deploy without it, and
 * then add it back.
 *
 * The variables, such as `BROKERS_START_EMPTY`, take the same entries, always with their label or id. They
 * apply to all stacks, and must be set for the synth. A saved plan carries the confirmations of its synth.
 * @throws ValidationError for an unknown kind or an invalid entry
 */
export function confirm(stack: TerraformStack, confirmations: Confirmations): void {
  if (!TerraformStack.isStack(stack))
    throw new ValidationError('confirm', 'the first argument must be a stack: pass TerraformStack.of(this)');
  StackConfirmations.of(stack).add(parseConfirmations('confirm', confirmations));
}

/** The confirmations of one stack. The code may add more until the stack is synthesised. */
export class StackConfirmations extends Construct {
  /** @throws ValidationError if the context has invalid confirmations */
  public static of(scope: IConstruct): StackConfirmations {
    const stack = TerraformStack.of(scope);
    const existing = stack.node.tryFindChild(ID);
    return existing instanceof StackConfirmations ? existing : new StackConfirmations(stack);
  }

  private readonly variables = new Map(KINDS.map((kind) => [kind, parseVariable(kind)]));
  private readonly entries: Entry[] = [];
  private readonly listeners: (readonly [ConfirmationKind, (entry: string) => void])[] = [];

  private constructor(stack: TerraformStack) {
    super(stack, ID);
    this.add(readContext(stack));
    this.node.addValidation({ validate: () => warnOfMisspeltName(stack) });
  }

  public add(entries: readonly Entry[]): void {
    for (const [kind, entry] of entries) {
      if (this.listInCode(kind).includes(entry)) continue;
      this.entries.push([kind, entry]);
      for (const [wanted, listener] of this.listeners) if (wanted === kind) listener(entry);
    }
  }

  /** Lists the entries of the environment variable. Like those of the code, they may be stale. */
  public listInVariable(kind: ConfirmationKind): readonly string[] {
    return this.variables.get(kind) ?? [];
  }

  /** Lists the entries of the code and its context, which may be left from an earlier deploy. */
  public listInCode(kind: ConfirmationKind): readonly string[] {
    return this.entries.filter(([each]) => each === kind).map(([, entry]) => entry);
  }

  public listAll(kind: ConfirmationKind): readonly string[] {
    return [...new Set([...this.listInVariable(kind), ...this.listInCode(kind)])];
  }

  public selectForTakeOver(): Confirmations {
    return { takeOver: this.listAll('takeOver'), keyCopied: this.listAll('keyCopied') };
  }

  /** Calls `listener` for each entry of the code and its context, including those that are added later. */
  public watchCode(kind: ConfirmationKind, listener: (entry: string) => void): void {
    this.listeners.push([kind, listener]);
    for (const entry of this.listInCode(kind)) listener(entry);
  }
}

/** Validates the confirmations of all stacks, and returns those of `stack`. */
function readContext({ node }: TerraformStack): readonly Entry[] {
  const context: unknown = node.tryGetContext(CONFIRM_CONTEXT) ?? {};
  const subject = `context ${CONFIRM_CONTEXT}`;
  const isObject = (value: unknown): value is object => isOfKind(REQUIRED_OBJECT, value);
  if (!isObject(context) || !Object.values(context).every(isObject)) {
    throw new ValidationError(
      subject,
      `it must have an object for each stack, got ${JSON.stringify(context)}: ` +
        `write e.g. {"${node.id}":{"startEmpty":["NAME"]}}`,
    );
  }
  return Object.entries(context).flatMap(([stack, given]: [string, Confirmations]) => {
    const entries = parseConfirmations(`${subject}, stack ${stack}`, given);
    return stack === node.id ? entries : [];
  });
}

/** An app may create only some of its stacks in one run, so this is not an error. */
function warnOfMisspeltName(stack: TerraformStack): string[] {
  const given = Object.keys((stack.node.tryGetContext(CONFIRM_CONTEXT) ?? {}) as object);
  if (given.length === 0 || given.includes(stack.node.id)) return [];
  const stacks = stack.node.root.node
    .findAll()
    .filter((each) => TerraformStack.isStack(each))
    .map(({ node }) => node.id);
  for (const name of given.filter(
    (each) => !stacks.includes(each) && nearest(each, stacks) === stack.node.id,
  )) {
    Annotations.of(stack).addWarning(
      `The context ${CONFIRM_CONTEXT} has entries for "${name}", which is not a stack of this app. Did you mean "${stack.node.id}"?`,
    );
  }
  return [];
}

function parseConfirmations(subject: string, given: Confirmations): readonly Entry[] {
  assertOptions(subject, given, CONFIRMATION_VARIABLES);
  return KINDS.flatMap((kind) =>
    parseEntries(subject, kind, given[kind]).map((entry): Entry => [kind, entry]),
  );
}

function parseEntries(subject: string, kind: ConfirmationKind, given: unknown = []): readonly string[] {
  const entries = [given].flat().flatMap((item) => {
    if (typeof item === 'string' && !isToken(item) && !isToken(given)) return parseList(item, kind);
    const got = isToken(item) || isToken(given) ? UNKNOWN_VALUE : kindOf(item);
    throw new ValidationError(subject, `${kind} must be a list of strings, got ${got}: write e.g. ["NAME"]`);
  });
  if (WITH_ID.includes(kind)) assertIds(subject, kind, entries);
  return entries;
}

/** A variable is in no review, and a shell keeps it, so a plain name would also confirm the next loss. */
function parseVariable(kind: ConfirmationKind): readonly string[] {
  const entries = readVariable(kind);
  if (kind !== 'ignoreChecks') assertIds(CONFIRMATION_VARIABLES[kind], kind, entries);
  return entries;
}

function assertIds(subject: string, kind: ConfirmationKind, entries: readonly string[]): void {
  const incomplete = entries.find((entry) => !/.@./.test(entry));
  if (incomplete === undefined) return;
  const fix =
    kind === 'keyCopied'
      ? `remove it, and copy the entry that ${commandPrefix()} cdktf-brokers backup key prints`
      : 'run the command without it, and copy the entry from its error';
  throw new ValidationError(
    subject,
    `an entry of ${kind} must end with @ and an id, got "${incomplete}": ${fix}`,
  );
}
