import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runInNewContext } from 'node:vm';
import { parse } from 'yaml';
import { CommandResult, run } from '../../scripts/command';
import { ROOT, load } from '../../scripts/load';

interface Workflow {
  readonly on: { readonly schedule: readonly { readonly cron: string }[] };
  readonly concurrency: { readonly group: string };
  readonly jobs: {
    readonly tests: {
      readonly strategy: { readonly matrix: { readonly run: string } };
      readonly steps: readonly Partial<Record<'uses' | 'run' | 'if', string>>[];
    };
  };
}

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

describe('the workflow of the tests', () => {
  const { on, concurrency, jobs } = parse(readFileSync(join(FOLDER, 'tests.yml'), 'utf8')) as Workflow;
  const { strategy, steps } = jobs.tests;
  const crons = on.schedule.map(({ cron }) => cron);
  const nightly = crons.find((cron) => cron.endsWith(' * * *'));
  const weekly = crons.find((cron) => / \* \* [0-6]$/.test(cron));
  const shards = [1, 2, 3, 4].map((shard) => `npm run soak -- --shard ${shard}/4`);

  /** Evaluates the expressions in `text`. Those of this workflow are also valid JavaScript. */
  function expand(text: string, context: object): string {
    return text.replace(/\$\{\{(.+?)\}\}/g, (_, code: string) => String(runInNewContext(code, context)));
  }

  it.each([
    ['push', undefined, ['.ci/run']],
    ['pull_request', undefined, ['.ci/run']],
    ['schedule', nightly, ['npm test -- --all']],
    ['schedule', weekly, shards],
    ['workflow_dispatch', undefined, shards],
  ])('on %s (%s) runs %j', (name, schedule, expected) => {
    const github = { event_name: name, event: { schedule } };
    const values = JSON.parse(expand(strategy.matrix.run, { github, fromJSON: String })) as string[];
    const commands = values.flatMap((value) => {
      const context = { matrix: { run: value } };
      return steps
        .filter((step) => runInNewContext(step.if ?? 'true', context) === true)
        .flatMap((step) =>
          expand(step.run ?? '', context)
            .split('CI=true ')
            .slice(1),
        );
    });
    expect(commands).toEqual(expected);
  });

  it('keeps the weekly run from cancelling the nightly one', () => {
    const groups = crons.map((schedule) => expand(concurrency.group, { github: { event: { schedule } } }));
    expect(new Set(groups).size).toBe(2);
  });

  it.each([
    /setup-node@/,
    /setup-terraform@/,
    /setup-micromamba@/,
    /setup-java@/,
    /setup-go@/,
    /apache-maven-.*GITHUB_PATH/,
    /setup-python@/,
  ])('runs %s in every job, before the tests', (installer) => {
    const firstConditional = steps.findIndex((step) => step.if !== undefined);
    const common = steps.slice(0, firstConditional).map((step) => step.uses ?? step.run);
    expect(common.join('\n')).toMatch(installer);
  });
});
