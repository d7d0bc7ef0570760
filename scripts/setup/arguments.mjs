// Parses the command line of the scripts that `npm run` starts.
import { parseArgs } from 'node:util';

/**
 * Parses this process's options with `parseArgs`. Prints `help` and exits with 0 if help was requested, or
 * with 2 if the options are invalid.
 * @param {string} help
 * @param {import('node:util').ParseArgsConfig['options']} options
 * @param {(chosen: object) => void} check throws an Error with one sentence when options conflict
 * @param {string[]} words names of the positional arguments, in order; they are returned among the values
 */
export function readArguments(help, options, check = () => undefined, words = []) {
  try {
    const { values, positionals } = parseArgs({
      options: { ...options, help: { type: 'boolean', short: 'h' } },
      allowPositionals: words.length > 0,
    });
    if (values.help) {
      console.log(help);
      process.exit(0);
    }
    if (positionals.length > words.length)
      throw new Error(`Unexpected argument ${positionals[words.length]}.`);
    const named = positionals.map((word, index) => [words[index], word]);
    const chosen = { ...values, ...Object.fromEntries(named) };
    check(chosen);
    return chosen;
  } catch (error) {
    console.error(`${error.message}\n\n${help}`);
    process.exit(2);
  }
}
