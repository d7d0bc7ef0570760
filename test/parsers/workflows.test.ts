import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CommandResult, run } from '../../scripts/command';
import { ROOT, load } from '../../scripts/load';

const FOLDER = join(ROOT, '.github/workflows');

async function lint(file: string): Promise<CommandResult> {
  const { provideActionlint } = await load<{ provideActionlint: () => Promise<string> }>('actionlint');
  return run(await provideActionlint(), ['-no-color', file]);
}

it.each(readdirSync(FOLDER))('actionlint finds nothing in %s', async (name) => {
  expect(await lint(join(FOLDER, name))).toMatchObject({ code: 0, output: '' });
});

it('actionlint rejects a workflow with a misspelt key', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'brokers-workflow-'));
  onTestFinished(() => {
    rmSync(folder, { recursive: true });
  });
  const text = readFileSync(join(FOLDER, 'tests.yml'), 'utf8');
  writeFileSync(join(folder, 'tests.yml'), text.replace('timeout-minutes:', 'timeout-minute:'));
  const { code, output } = await lint(join(folder, 'tests.yml'));
  expect(output).toContain('unexpected key "timeout-minute"');
  expect(code).toBe(1);
});
