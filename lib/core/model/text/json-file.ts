import { ValidationError } from '../errors';
import { LIMITS } from '../input-limits';
import { readTextFile } from './text-file';

/** Matches strings, brackets and long numbers. */
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"?|[[\]{}]|\d[\d.eE+-]{15,}/g;

/**
 * Reads a JSON file that a user supplies.
 * @throws ValidationError as `readTextFile` does, and for text that is not JSON or cannot be passed on
 */
export function readJsonFile(path: string, maxBytes?: number): unknown {
  const text = readTextFile(path, maxBytes);
  const fail = (problem: string, position: number | undefined, fix: string): never => {
    const where = position === undefined ? '' : ` in line ${text.slice(0, position).split('\n').length}`;
    throw new ValidationError(path, `${problem}${where}: ${fix}`);
  };
  let depth = 0;
  for (const { 0: token, index } of text.matchAll(TOKEN)) {
    if (token === '[' || token === '{') depth += 1;
    if (token === ']' || token === '}') depth -= 1;
    if (depth > LIMITS.depth)
      fail(`objects and lists must be nested at most ${LIMITS.depth} deep, got more`, index, 'flatten them');
    if (/^\d+$/.test(token) && String(Number(token)) !== token)
      fail(
        `a number must not need rounding, got ${token}`,
        index,
        'write a smaller one, or remove its object',
      );
  }
  try {
    return JSON.parse(text);
  } catch (error) {
    // The parser's own message quotes the text, which may be a password.
    const position = /at position (\d+)/.exec(String(error))?.[1];
    return fail(
      'the file must be JSON, got a syntax error',
      position ? Number(position) : undefined,
      'correct it',
    );
  }
}
