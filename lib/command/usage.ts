import { Argument, Command, InvalidArgumentError, Option } from 'commander';
import { withCommandPrefix } from '../core/model/command-prefix';
import { nearest } from '../core/model/text/nearest';
import { matchLetterCase } from '../core/model/text/spelling';

/** Arguments that name nothing, or conflict with each other. The program exits with 2. */
export class UsageError extends Error {}

/** Begins a command whose help ends with `more`. */
export function command(name: string, summary: string, more: string): Command {
  return new Command(name)
    .summary(summary)
    .description(`${summary}.`)
    .addHelpText('after', `\n${withCommandPrefix(more)}`);
}

/** Builds the error for a `name` that is none of `names`, with the nearest one. */
export function createUnknownNameError(what: string, name: string, names: readonly string[]): UsageError {
  const meant = nearest(name, names);
  const hint = meant === undefined ? `Name one of ${names.join(', ')}.` : `Did you mean ${meant}?`;
  return new UsageError(`There is no ${what} ${name}.${names.length === 0 ? '' : ` ${hint}`}`);
}

/** Returns `name`. @throws UsageError unless it is among `names` */
export function requireKnownName<Name extends string>(
  what: string,
  name: string,
  names: readonly Name[],
): Name {
  const found = names.find((each) => each === name);
  if (found === undefined) throw createUnknownNameError(what, name, names);
  return found;
}

/** Reads a number of an option. */
export function wholeNumber(text: string): number {
  if (/^[1-9]\d{0,8}$/.test(text)) return Number(text);
  throw new InvalidArgumentError('Expected a whole number of at least 1.');
}

/** Limits an option or an argument to `choices`, which may be written in any letter case. */
export function withChoices<Parameter extends Argument | Option>(
  parameter: Parameter,
  choices: readonly string[],
): Parameter {
  parameter.choices(choices);
  const check = parameter.parseArg?.bind(parameter);
  parameter.argParser((text, previous: unknown) => check?.(matchLetterCase(text, choices), previous));
  return parameter;
}
