import { once } from 'node:events';
import { RunnerCheckout } from './runner-checkout';

/** The first two are soak tests, which run in this order. */
const [FIRST, SECOND, CLUSTER, PAGE, KAFKA] = [
  'soak/timed/first.test.ts',
  'soak/timed/second.test.ts',
  'test/e2e/cluster.test.ts',
  'test/e2e/installed.test.ts',
  'test/e2e/life-cycle/kafka.test.ts',
] as const;

let checkout: RunnerCheckout;
const lastLine = (output: string): string | undefined => output.trimEnd().split('\n').at(-1);

beforeEach(() => {
  checkout = new RunnerCheckout([FIRST, SECOND, CLUSTER, PAGE, KAFKA]);
});

describe('npm test -- --all', () => {
  it('repeats only what failed, and counts the earlier passes', () => {
    checkout.write({ '.setup/fails': KAFKA });
    const first = checkout.test('--all');
    expect(first.status).toBe(1);
    expect(first.stdout).toContain('builds rabbitmq');
    expect(first.stdout).toContain(`failures\n  ${KAFKA}\n    `);
    // Types, script types and lint count once each.
    const count = checkout.takeStarted().length + 3;
    expect(lastLine(first.stdout)).toBe(`${count - 1} passed, 1 failed`);

    checkout.remove('.setup/fails');
    const second = checkout.test('--all');
    expect(checkout.takeStarted()).toEqual([KAFKA]);
    expect([second.status, lastLine(second.stdout)]).toEqual([0, `${count} passed, 0 failed`]);

    checkout.write({ 'docs/kafka.md': 'new' });
    expect(checkout.test('--all').status).toBe(0);
    const repeated = checkout.takeStarted();
    // The life cycles run the commands of the manual.
    expect([PAGE, 'unit', CLUSTER, KAFKA].filter((name) => repeated.includes(name))).toEqual([
      PAGE,
      'unit',
      KAFKA,
    ]);
  });

  it.each(['SIGINT', 'SIGKILL'] as const)('leaves no test running after %s, and resumes', async (signal) => {
    checkout.write({ '.setup/hangs': SECOND });
    const run = checkout.start('--soak');
    await expect.poll(() => checkout.calls().at(-1), { timeout: 120_000 }).toBe(`${SECOND} usual whole`);
    run.kill(signal);
    expect(await once(run, 'exit')).toEqual(signal === 'SIGINT' ? [130, null] : [null, signal]);
    await expect.poll(() => checkout.hasWorker(), { timeout: 20_000 }).toBe(false);
    checkout.takeStarted();
    checkout.remove('.setup/hangs');
    expect(checkout.test('--soak').status).toBe(0);
    expect(checkout.takeStarted()).toEqual([SECOND]);
  });

  it('runs no end-to-end file and keeps no pass if the code does not compile', () => {
    checkout.write({ 'scripts/build.mjs': 'process.exit(1);' });
    expect(checkout.test('--all').status).toBe(1);
    expect(checkout.takeStarted()).toEqual(['unit', 'slow-unit', 'nightly-unit']);
    expect(checkout.test('--all', '--list').stdout).toMatch(/^Checks: script types, lint, unit/);
  });

  it('gives the checks to the first shard, and each file to one', () => {
    const [all = '', first = '', second = ''] = ['1/1', '1/2', '2/2'].map(
      (shard) => checkout.test('--all', '--list', '--shard', shard).stdout,
    );
    const filesIn = (text: string) => text.match(/\S+\.test\.ts/g)?.sort();
    expect(all).not.toContain(FIRST);
    expect(filesIn(first + second)).toEqual(filesIn(all));
    expect([first, second].map((text) => text.startsWith('Checks:'))).toEqual([true, false]);
  });
});

describe('npm test -- --changed', () => {
  it('lists every file for a change of the code, and only a changed test for its own', () => {
    checkout.write({ [CLUSTER]: 'one' });
    expect(
      checkout
        .test('--changed', '--list')
        .stdout.replace(/\(\w{7}\)/, '(commit)')
        .split('\n'),
    ).toEqual([
      '1 path changed since main (commit): that affects 1 file.',
      'seconds  load     file',
      `   ~180  cluster  ${CLUSTER}`,
      '1 file, about 3 min on two cores. A time with ~ is a guess.',
      '',
    ]);
    checkout.write({ 'lib/kafka/cluster.ts': '' });
    expect(checkout.test('--changed', '--list').stdout).toContain(KAFKA);
    expect(checkout.calls()).toEqual([]);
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
    checkout.write({ 'test/kafka/cluster.test.ts': '' });
    const { status, stdout } = checkout.test('--changed');
    expect(stdout).toMatch(/^1 path changed since main .*: that affects no file\.\n$/);
    expect(status).toBe(0);
  });
});

describe('npm test', () => {
  it.each([
    [
      ['--only', 'second', '--only', 'e2e/cluster'],
      [`${CLUSTER} frugal whole`, `${SECOND} usual whole`],
    ],
    [['--only', 'life-cycle/kafka', '--step', 'backup'], [`${KAFKA} frugal backup`]],
    [['--unit'], ['unit usual whole', 'slow-unit usual whole', 'nightly-unit usual whole']],
  ])('with %j runs its files each time', (options, calls) => {
    expect([checkout.test(...options).status, checkout.test(...options).status]).toEqual([0, 0]);
    expect(checkout.calls()).toEqual([...calls, ...calls]);
  });

  it('lists the life cycles for --long', () => {
    checkout.write({ 'test/e2e/life-cycle/servers.test.ts': '' });
    expect(checkout.test('--long', '--list').stdout.match(/\w[\w-]+(?=\/\w+\.test\.ts)/g)).toEqual(
      Array(6).fill('life-cycle'),
    );
  });

  it.each([
    [['--changed', 'mian'], '--changed needs a commit, got "mian"'],
    [['--only', 'pulsar'], 'No end-to-end file has "pulsar" in its path'],
    [['--changed', '--all'], '--all and --changed exclude each other'],
    [['--all', 'main'], 'Unexpected argument main'],
    [['--fresh'], '--fresh goes with --all, --soak or --changed'],
    [['--step', 'backup'], '--step goes with --only'],
    [['--only', 'first', '--step', 'backup'], `${FIRST} has no steps`],
    [['--shard', '1/4'], '--shard goes with --all'],
    [['--all', '--shard', '5/4'], '--shard must be N/COUNT, with N from 1 to COUNT, got "5/4"'],
  ])('rejects %j', (options, sentence) => {
    const { status, stderr } = checkout.test(...options);
    expect(stderr).toContain(sentence);
    expect(status).toBe(2);
  });

  it('fails with the reason if an image cannot be built', () => {
    checkout.write({
      'scripts/setup/test-images.mjs': `
        import { SetupError } from './report.mjs';
        export const provideTestImages = async () => { throw new SetupError('No mirror answers.'); };
        export const providePromtool = () => {};
        export const provideFrugalBroker = () => {};`,
    });
    const { status, stdout } = checkout.test('--only', 'e2e/cluster');
    expect(stdout).toContain('\nNo mirror answers.\n');
    expect(checkout.takeStarted()).toEqual([]);
    expect([status, lastLine(stdout)]).toEqual([1, '1 passed, 1 failed']);
  });
});

describe('.ci/run', () => {
  it('closes with the time and the numbers of both its commands, and builds no older series', () => {
    checkout.write({ '.setup/fails': 'unit' });
    const { status, stdout } = checkout.run('.ci/run');
    expect(checkout.calls()).toContain(`${KAFKA} frugal smoke`);
    const started = checkout.takeStarted();
    expect(started.filter((name) => name.endsWith('unit'))).toEqual(['unit', 'slow-unit']);
    expect(stdout).toMatch(
      new RegExp(`\ntotal time +\\d+ min \\d+ s\n${started.length + 2} passed, 1 failed\n$`),
    );
    expect(stdout).not.toContain('builds rabbitmq');
    expect(status).toBe(1);
    // Running only part of a life cycle does not count as a pass of the whole file.
    expect(checkout.test('--all', '--list').stdout).toContain(KAFKA);
  });
});
