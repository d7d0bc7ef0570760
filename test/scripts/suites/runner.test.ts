import { once } from 'node:events';
import { RunnerCheckout } from './runner-checkout';

/** In the order in which they run: two extended files, then two scenarios. */
const [VALKEY, KAFKA, DAY_TWO, RESTARTS] = [
  'test/e2e/valkey/valkey.test.ts',
  'test/e2e/kafka/kafka.test.ts',
  'test/e2e/kafka/day-two.test.ts',
  'test/e2e/valkey/restarts.test.ts',
] as const;

let checkout: RunnerCheckout;
const lastLine = (output: string): string | undefined => output.trimEnd().split('\n').at(-1);

beforeEach(() => {
  checkout = new RunnerCheckout([VALKEY, KAFKA, DAY_TWO, RESTARTS]);
});

describe('npm test -- --all', () => {
  it('repeats only what failed, and counts the earlier passes', () => {
    checkout.write({ '.setup/fails': KAFKA });
    const first = checkout.test('--all');
    expect(first.status).toBe(1);
    expect(first.stdout).toContain('builds RabbitMQ');
    expect(first.stdout).toContain(`failed files\n  ${KAFKA}\n`);
    // Types, script types and lint count once each.
    const count = checkout.takeStarted().length + 3;
    expect(lastLine(first.stdout)).toBe(`${count - 1} passed, 1 failed`);

    checkout.remove('.setup/fails');
    const second = checkout.test('--all');
    expect(checkout.takeStarted()).toEqual([KAFKA]);
    expect([second.status, lastLine(second.stdout)]).toEqual([0, `${count} passed, 0 failed`]);

    expect(checkout.test('--all').status).toBe(0);
    expect(checkout.takeStarted()).toEqual([]);
  });

  it.each(['SIGINT', 'SIGKILL'] as const)('leaves no test running after %s, and resumes', async (signal) => {
    checkout.write({ '.setup/hangs': DAY_TWO });
    const run = checkout.start('--all');
    await expect.poll(() => checkout.calls().at(-1), { timeout: 120_000 }).toBe(`${DAY_TWO} usual`);
    run.kill(signal);
    expect(await once(run, 'exit')).toEqual(signal === 'SIGINT' ? [130, null] : [null, signal]);
    await expect.poll(() => checkout.hasWorker(), { timeout: 20_000 }).toBe(false);
    checkout.takeStarted();
    checkout.remove('.setup/hangs');
    expect(checkout.test('--all').status).toBe(0);
    expect(checkout.takeStarted()).toEqual([DAY_TWO, RESTARTS]);
  });

  it('runs no end-to-end file and keeps no pass if the code does not compile', () => {
    checkout.write({ 'scripts/build.mjs': 'process.exit(1);' });
    expect(checkout.test('--all').status).toBe(1);
    expect(checkout.takeStarted()).toEqual(['unit']);
    expect(checkout.test('--all', '--list').stdout).toMatch(/^Checks: script types, lint, unit/);
  });

  it('gives the checks to the first shard, and each file to one', () => {
    const [all = '', first = '', second = ''] = ['1/1', '1/2', '2/2'].map(
      (shard) => checkout.test('--all', '--list', '--shard', shard).stdout,
    );
    const filesIn = (text: string) => text.match(/\S+\.test\.ts/g)?.sort();
    expect(filesIn(first + second)).toEqual(filesIn(all));
    expect([first, second].map((text) => text.startsWith('Checks:'))).toEqual([true, false]);
  });
});

describe('npm test -- --changed', () => {
  it("says which files and why, and gives scenarios the users' images", () => {
    checkout.write({ 'lib/kafka/cluster.ts': '' });
    const listed = checkout.test('--changed', '--list');
    expect(listed.stdout.replace(/\(\w{7}\)/, '(commit)').split('\n')).toEqual([
      '1 path changed since main (commit): that affects 2 files outside of CI.',
      'seconds  suite     runs    file',
      `   ~180  extended  alone   ${KAFKA}    because of lib/kafka/cluster.ts`,
      `   ~180  scenario  alone   ${DAY_TWO}  because of lib/kafka/cluster.ts`,
      '2 files, about 6 min on two cores. A time with ~ is a guess.',
      '',
    ]);
    expect(checkout.calls()).toEqual([]);
    expect(checkout.test('--changed').stdout.slice(0, listed.stdout.length)).toBe(listed.stdout);
    expect(checkout.calls()).toEqual([`${KAFKA} frugal`, `${DAY_TWO} usual`]);
  });

  it('skips what passed, but not with --fresh or after an edit', () => {
    checkout.write({ [KAFKA]: 'one' });
    checkout.test('--changed');
    expect(checkout.test('--changed').stdout).toContain('Skips 1 that passed on this code before');
    expect(checkout.takeStarted()).toEqual([KAFKA]);
    checkout.test('--changed', '--fresh');
    expect(checkout.takeStarted()).toEqual([KAFKA]);
    checkout.write({ [KAFKA]: 'two' });
    checkout.test('--changed', 'HEAD');
    expect(checkout.takeStarted()).toEqual([KAFKA]);
  });

  it('ends well when nothing is affected', () => {
    checkout.write({ 'README.md': '' });
    const { status, stdout } = checkout.test('--changed');
    expect(stdout).toMatch(/^1 path changed since main .*: that affects no file outside of CI\.\n$/);
    expect(status).toBe(0);
  });
});

describe('npm test', () => {
  it.each([
    [['--long'], [DAY_TWO, RESTARTS]],
    [
      ['--only', 'kafka/', '--only', 'restarts'],
      [KAFKA, DAY_TWO, RESTARTS],
    ],
    [['--unit'], ['unit']],
  ])('with %j runs its files each time', (options, files) => {
    expect([checkout.test(...options).status, checkout.test(...options).status]).toEqual([0, 0]);
    expect(checkout.takeStarted()).toEqual([...files, ...files]);
  });

  it.each([
    [['--changed', 'mian'], '--changed needs a commit, got "mian"'],
    [['--only', 'pulsar'], 'No end-to-end file has "pulsar" in its path'],
    [['--changed', '--all'], '--all and --changed exclude each other'],
    [['--all', 'main'], 'There is no place for main'],
    [['--fresh'], '--fresh goes with --all or --changed'],
    [['--shard', '1/4'], '--shard goes with --all'],
    [['--all', '--shard', '5/4'], '--shard must be N/COUNT, with N from 1 to COUNT, got "5/4"'],
  ])('refuses %j', (options, sentence) => {
    const { status, stderr } = checkout.test(...options);
    expect(stderr).toContain(sentence);
    expect(status).toBe(2);
  });

  it('fails the files whose images cannot be built, and runs the others', () => {
    checkout.write({
      'scripts/setup/test-images.mjs': `
        import { SetupError } from './report.mjs';
        export const provideTestImages = async () => { throw new SetupError('No mirror answers.'); };
        export const provideFrugalBroker = () => {};`,
    });
    const { status, stdout } = checkout.test('--only', 'package/api', '--only', 'e2e/contract.test');
    expect(stdout).toContain('\nNo mirror answers.\n');
    expect(checkout.takeStarted()).toEqual(['test/package/api.test.ts']);
    expect([status, lastLine(stdout)]).toEqual([1, '2 passed, 1 failed']);
  });
});

describe('.ci/run', () => {
  it('closes with the time and the numbers of both its commands, and builds no older series', () => {
    checkout.write({ '.setup/fails': 'unit' });
    const { status, stdout } = checkout.run('.ci/run');
    const started = checkout.takeStarted();
    expect(started.slice(3, 4)).toEqual(['test/e2e/one-cluster.test.ts']);
    expect(started.slice(-2)).toContain('test/e2e/contract.test.ts');
    expect(stdout).toMatch(
      new RegExp(`\ntotal time +\\d+ min \\d+ s\n${started.length + 2} passed, 1 failed\n$`),
    );
    expect(stdout).not.toContain('builds RabbitMQ');
    expect(status).toBe(1);
  });
});
