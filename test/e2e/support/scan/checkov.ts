import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { load } from '../../../../scripts/load';
import { run } from '../../../../scripts/command';
import { POLICIES } from './policies';

/** The scanner's result for one resource and one rule. */
export interface ScanResult {
  /** Name of the stack. */
  readonly stack: string;
  /** Id of the rule. */
  readonly rule: string;
  readonly resource: string;
  /** Text of the first line that the result is about. */
  readonly line: string;
  readonly passed: boolean;
}

/** One result as checkov prints it. */
interface Check {
  readonly check_id: string;
  readonly resource: string;
  readonly file_path: string;
  readonly file_line_range: readonly [number, number];
}

interface Report {
  readonly results: { readonly passed_checks: readonly Check[]; readonly failed_checks: readonly Check[] };
  readonly summary: { readonly parsing_errors: number };
}

/**
 * Scans synthesised stacks with checkov, using its built-in rules and this project's. It downloads nothing.
 * @param stacks the JSON of each stack, by name
 * @throws Error if checkov fails or cannot read a stack
 */
export async function scan(stacks: Readonly<Record<string, string>>): Promise<ScanResult[]> {
  const { provideCheckov } = await load<{ provideCheckov: () => Promise<string> }>('python-tools');
  const checkov = await provideCheckov();
  const root = mkdtempSync(join(tmpdir(), 'brokers-scan-'));
  try {
    write(
      join(root, 'policies'),
      Object.fromEntries(
        POLICIES.map(({ id, name, category, definition }) => [
          `${id}.json`,
          JSON.stringify({ metadata: { id, name, category }, definition }),
        ]),
      ),
    );
    for (const [name, text] of Object.entries(stacks))
      write(join(root, 'stacks', name), { 'cdk.tf.json': text });
    const { code, stdout, output } = await run(
      checkov,
      [
        ...['--framework', 'terraform_json', 'secrets'],
        ...['--directory', join(root, 'stacks'), '--external-checks-dir', join(root, 'policies')],
        ...['--skip-download', '--output', 'json'],
      ],
      { env: { ...process.env, LOG_LEVEL: 'WARNING' } },
    );
    // Exit code 1 only means that there are findings.
    if (code > 1) throw new Error(`checkov failed:\n${output}`);
    return resultsOf(stdout, stacks);
  } finally {
    rmSync(root, { recursive: true });
  }
}

function write(directory: string, files: Readonly<Record<string, string>>): void {
  mkdirSync(directory, { recursive: true });
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text);
}

/**
 * checkov prints one report for each framework that found a file: an array, or a bare object if there is one.
 */
function resultsOf(stdout: string, stacks: Readonly<Record<string, string>>): ScanResult[] {
  const lines = new Map(Object.entries(stacks).map(([name, text]) => [name, text.split('\n')]));
  const resultOf = (check: Check, passed: boolean): ScanResult => {
    const stack = check.file_path.split('/').at(-2) ?? '';
    const line = lines.get(stack)?.[check.file_line_range[0] - 1] ?? '';
    return { stack, rule: check.check_id, resource: check.resource, line, passed };
  };
  const said = JSON.parse(stdout) as Report | readonly Report[];
  return [said].flat().flatMap(({ results, summary }) => {
    if (summary.parsing_errors > 0) throw new Error(`checkov could not read every stack:\n${stdout}`);
    return [
      ...results.passed_checks.map((check) => resultOf(check, true)),
      ...results.failed_checks.map((check) => resultOf(check, false)),
    ];
  });
}
