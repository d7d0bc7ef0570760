import { execFileSync } from 'node:child_process';
import { delimiter, join } from 'node:path';

/**
 * Runs a Python program that can import the Python modules of a product's hosts. It reads `given`, and calls
 * `answer` once.
 */
export function python(product: string, program: string, given: unknown): unknown {
  const folders = [product, 'core'].map((each) => join(__dirname, '../../../lib', each, 'node'));
  const head = 'import json, sys\ngiven = json.load(sys.stdin)\nanswer = lambda it: print(json.dumps(it))\n';
  const env = { ...process.env, PYTHONPATH: folders.join(delimiter) };
  const input = JSON.stringify(given);
  return JSON.parse(execFileSync('python3', ['-B', '-c', head + program], { env, input, encoding: 'utf8' }));
}
