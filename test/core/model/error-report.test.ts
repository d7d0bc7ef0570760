// Runs programs with mistakes in real processes, against the built package.
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CommandResult, run } from '../../../scripts/command';
import { ROOT } from '../../docs/repository';

const project = realpathSync(mkdtempSync(join(tmpdir(), 'mistakes-')));
const OPENING = [
  "import { App, TerraformStack } from 'cdktf';",
  "import * as brokers from 'cdktf-brokers';",
  'const app = new App();',
  "const stack = new TerraformStack(app, 'shop');",
  "const platform = new brokers.DockerPlatform(stack, 'docker');",
];
const CLUSTER = "const mq = new brokers.RabbitMqCluster(stack, 'mq', { platform });";
const BAD_QUEUE = "mq.addQueue('jobs', { deliveryLimit: -5 });";
const TWO_PROBLEMS =
  "new brokers.RabbitMqCluster(stack, 'mq', { platform, extraLines: ['heartbeat = 7', 'log.file = a'] });";

/** Writes a program whose own `lines` begin at line 6, and runs it with Node's `options`. */
function runProgram(file: string, lines: readonly string[], ...options: string[]): Promise<CommandResult> {
  writeFileSync(join(project, file), [...OPENING, ...lines, 'app.synth();'].join('\n'));
  const env = { ...process.env, CDKTF_OUTDIR: `${file}.out`, NODE_OPTIONS: '' };
  return run(process.execPath, [...options, file], { cwd: project, env });
}

/** Shortens each stack frame to its file and line, and lists the lines of the output. */
function linesOf({ output }: CommandResult): string[] {
  return output
    .trim()
    .replace(/^ +at .*\/([^/]+:\d+):\d+\)?$/gm, 'at $1')
    .split('\n');
}

beforeAll(() => {
  mkdirSync(join(project, 'node_modules'));
  symlinkSync(ROOT, join(project, 'node_modules/cdktf-brokers'));
  for (const name of ['cdktf', 'constructs'])
    symlinkSync(join(ROOT, 'node_modules', name), join(project, 'node_modules', name));
});

afterAll(() => {
  rmSync(project, { recursive: true });
});

describe('a mistake that ends the program is printed once, with its line', () => {
  it('in a method', async () => {
    const result = await runProgram('method.mts', [CLUSTER, BAD_QUEUE]);
    expect(linesOf(result)).toEqual([
      expect.stringMatching(/^ValidationError: shop\/mq.*deliveryLimit must .*got -5/),
      'at method.mts:7',
    ]);
    expect(result).toMatchObject({ code: 1, stdout: '' });
  });

  it('in the function of runApp, but not for a mistake in YAML', async () => {
    const IMPORT = "import { readEnvironments, runApp } from 'cdktf-brokers/environments';";
    const within = (line: string) => [IMPORT, 'runApp(() => {', line, 'return app; }); process.exit();'];
    mkdirSync(join(project, 'environments'));
    writeFileSync(join(project, 'environments/prod.yaml'), '0571: a');
    const [typed, yaml] = await Promise.all([
      runProgram('run.mts', within(`${CLUSTER} ${BAD_QUEUE}`)),
      runProgram('yaml.mts', within("readEnvironments('environments', {});")),
    ]);
    expect(linesOf(typed)).toEqual([
      expect.stringMatching(/^shop\/mq.*got -5/),
      'at run.mts:8',
      'at run.mts:7',
    ]);
    expect(linesOf(yaml)).toEqual([
      expect.stringContaining('prod.yaml'),
      expect.stringContaining('line 1: '),
    ]);
  });

  it("in a constructor with several problems, through the program's own function", async () => {
    const result = await runProgram('list.mts', ['function add(): void {', TWO_PROBLEMS, '}', 'add();']);
    expect(linesOf(result)).toEqual([
      'ValidationError: shop/mq: 2 problems:',
      expect.stringContaining('"heartbeat = 7"'),
      expect.stringContaining('"log.file = a"'),
      'at list.mts:7',
      'at list.mts:9',
    ]);
  });

  it('in the validations of a synth, at the line of each construct', async () => {
    const result = await runProgram('validations.mts', [
      CLUSTER,
      "const other = new brokers.RabbitMqCluster(stack, 'other', { platform, hosts: 1 });",
      "other.addUser('app', { password: brokers.Secret.fromKms('app') });",
      "mq.node.addValidation({ validate: () => ['two\\n  lines', 'two\\n  lines'] });",
    ]);
    expect(linesOf(result)).toEqual([
      expect.stringMatching(/^ValidationError: shop\/docker\/other: .*KMS secret "app"/),
      'at validations.mts:7',
      'ValidationError: shop/mq: two',
      '  lines',
      'at validations.mts:6',
    ]);
    expect(result.code).toBe(1);
  });

  it('in a declaration that only a synth can check, at the line of its method', async () => {
    const shovel = "mq.addShovel('move', { source: { queue: 'missing' }, destination: { queue: 'jobs' } });";
    const result = await runProgram('declaration.mts', [CLUSTER, "mq.addQueue('jobs');", shovel]);
    expect(linesOf(result)).toEqual([
      expect.stringMatching(/^ValidationError: shop\/mq: shovel "move": .*"missing" is not declared/),
      'at declaration.mts:8',
    ]);
  });

  it('in a lazy value, at the line of its construct', async () => {
    const result = await runProgram('lazy.mts', [
      CLUSTER,
      "import { Lazy, TerraformLocal } from 'cdktf';",
      "const produce = () => { throw new brokers.ValidationError(local, 'is wrong'); };",
      "const local: TerraformLocal = new TerraformLocal(mq, 'late', Lazy.anyValue({ produce }));",
    ]);
    expect(linesOf(result)).toEqual(['ValidationError: shop/mq/late: is wrong', 'at lazy.mts:6']);
  });

  it('by the cdktf command, which shows the output of a failed program again in its summary', async () => {
    writeFileSync(join(project, 'main.mts'), [...OPENING, TWO_PROBLEMS].join('\n'));
    const settings = { language: 'typescript', app: 'node main.mts', sendCrashReports: 'false' };
    writeFileSync(join(project, 'cdktf.json'), JSON.stringify(settings));
    const env = { ...process.env, CHECKPOINT_DISABLE: '1', DISABLE_VERSION_CHECK: '1', FORCE_COLOR: '0' };
    const cli = join(ROOT, 'node_modules/cdktf-cli/bundle/bin/cdktf');
    const { code, output } = await run(process.execPath, [cli, 'synth'], { cwd: project, env });
    expect(code).toBe(1);
    expect(output.match(/"heartbeat = 7"/g)).toHaveLength(2);
    expect(output.match(/\bat .*:\d+:\d+/g)).toEqual(Array(2).fill(expect.stringContaining('main.mts:6:')));
  });
});

describe("the program's own handling", () => {
  it('catches the error, whose stack and inspection have each problem once', async () => {
    const result = await runProgram('catch.mts', [
      `try { ${TWO_PROBLEMS} }`,
      'catch (error) { console.log(error instanceof brokers.ValidationError, error); }',
      'process.exit(0);',
    ]);
    expect(result.stdout).toMatch(/^true .*2 problems[^]*catch\.mts:6:/);
    expect(result.output.match(/"heartbeat = 7"/g)).toHaveLength(1);
    expect(result.code).toBe(0);
  });

  it.each([
    ['handler.mts', "process.on('uncaughtException', handle);"],
    ['once.mts', "process.once('uncaughtException', handle);"],
    ['capture.mts', 'process.setUncaughtExceptionCaptureCallback(handle);'],
  ])('gets an uncaught error, and decides the exit code: %s', async (file, install) => {
    const handle = 'const handle = (error: Error) => { console.log(error.name); process.exitCode = 7; };';
    const result = await runProgram(file, [handle, install, CLUSTER, BAD_QUEUE]);
    expect({ code: result.code, lines: linesOf(result) }).toEqual({ code: 7, lines: ['ValidationError'] });
  });

  it('monitors an uncaught error, also from after the first one', async () => {
    const result = await runProgram('monitor.mts', [
      CLUSTER,
      `try { ${BAD_QUEUE} } catch {}`,
      "process.on('uncaughtExceptionMonitor', () => console.log('seen'));",
      BAD_QUEUE,
    ]);
    expect({ code: result.code, stdout: result.stdout.trim() }).toEqual({ code: 1, stdout: 'seen' });
  });

  it('leaves another error to Node, after a caught mistake', async () => {
    const lines = [CLUSTER, `try { ${BAD_QUEUE} } catch {}`, "throw new TypeError('mine');"];
    const { code, output } = await runProgram('other.mts', lines);
    expect(output).toMatch(/TypeError: mine[^]*Node\.js v/);
    expect(code).toBe(1);
  });

  it("goes on to the next test of Node's test runner", async () => {
    const lines = [
      "import { test } from 'node:test';",
      CLUSTER,
      `test('first', () => new Promise(() => setImmediate(() => { ${BAD_QUEUE} })));`,
      "test('second', () => {});",
    ];
    const { output } = await runProgram('runner.mts', lines, '--test-reporter=tap');
    expect(output).toMatch(/^not ok 1 - first[^]*deliveryLimit[^]*^ok 2 - second/m);
  });
});
