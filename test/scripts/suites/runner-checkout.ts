import { ChildProcess, spawn, SpawnSyncReturns, spawnSync } from 'node:child_process';
import { cpSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { ROOT } from '../../../scripts/load';
import { ScratchRepository } from './scratch-repository';

/**
 * Records the file, its image and its steps. Fails or hangs if `.setup/fails` or `.setup/hangs` names the
 * file.
 */
const VITEST = `
import { spawn } from 'node:child_process';
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
const listed = process.argv.includes('test/scripts/suites/runner.test.ts') ? 'nightly-unit' : 'slow-unit';
const unit = process.argv.some((word) => word.startsWith('--exclude=')) ? 'unit' : listed;
const name = process.argv.at(-1).endsWith('.test.ts') ? process.argv.at(-1) : unit;
const steps = process.env.BROKERS_TEST_SMOKE ? 'smoke' : (process.env.BROKERS_TEST_STEP ?? 'whole');
const does = (verb) => existsSync('.setup/' + verb) && readFileSync('.setup/' + verb, 'utf8') === name;
if (does('hangs')) writeFileSync('.setup/worker', String(spawn('sleep', ['60'], { stdio: 'ignore' }).pid));
appendFileSync('.setup/calls', name + ' ' + (process.env.BROKERS_FRUGAL_IMAGE ?? 'usual') + ' ' + steps + '\\n');
if (does('hangs')) await new Promise((resolve) => setTimeout(resolve, 60_000));
const test = { fullName: name, status: does('fails') ? 'failed' : 'passed', failureMessages: ['no'] };
const report = process.argv.find((word) => word.startsWith('--outputFile.json=')).split('=')[1];
writeFileSync(report, JSON.stringify({ testResults: [{ name, assertionResults: [test] }] }));`;

/** Stubs for the programs and for the steps that install or build. */
const STAND_INS = {
  'node_modules/vitest/vitest.mjs': VITEST,
  'node_modules/@typescript/native/bin/tsc': '',
  'scripts/build.mjs': '',
  'scripts/setup/setup.mjs': 'export const setUp = async () => ({});',
  'scripts/setup/python-tools.mjs': 'export const provideCheckov = async () => {};',
  'scripts/setup/apt.mjs': 'export const installPackages = async () => {};',
  'scripts/setup/images.mjs': `
    export const OLDER_SERIES = ['3.10'];
    export const provideSeries = async (kind) => console.log('builds ' + kind);`,
  'scripts/setup/test-images.mjs': `
    export const provideTestImages = async () => {};
    export const providePromtool = async () => {};
    export const provideFrugalBroker = async () => 'frugal';`,
};

/** A checkout with the real runner and suite table, whose tests, set-up and engine are stubs. */
export class RunnerCheckout extends ScratchRepository {
  /** @param tests paths of the end-to-end files that exist besides those of CI */
  public constructor(tests: readonly string[]) {
    super({ 'test/seconds.json': '{}', ...Object.fromEntries(tests.map((path) => [path, ''])) });
    for (const path of ['scripts/test.mjs', 'scripts/suites', 'scripts/setup', '.ci'])
      cpSync(join(ROOT, path), join(this.root, path), { recursive: true });
    this.write(STAND_INS);
    const npm = `#!/bin/sh\n[ "$1" = test ] || exit 0\nexec '${process.execPath}' scripts/test.mjs $3\n`;
    this.write({ 'bin/docker': '#!/bin/sh\n', 'bin/npm': npm }, 0o755);
    this.commit();
  }

  public test(...options: readonly string[]): SpawnSyncReturns<string> {
    return this.run(process.execPath, 'scripts/test.mjs', ...options);
  }

  public run(program: string, ...args: readonly string[]): SpawnSyncReturns<string> {
    return spawnSync(program, args, { ...this.options(), encoding: 'utf8' });
  }

  public start(...options: readonly string[]): ChildProcess {
    const child = spawn(process.execPath, ['scripts/test.mjs', ...options], {
      ...this.options(),
      stdio: 'ignore',
    });
    onTestFinished(() => {
      child.kill();
    });
    return child;
  }

  /** Lists each file that vitest was started for, with its image and its steps. */
  public calls(): readonly string[] {
    const file = join(this.root, '.setup/calls');
    return existsSync(file) ? readFileSync(file, 'utf8').split('\n').filter(Boolean) : [];
  }

  /**
   * Returns whether the process that a hanging test started is still running. A process that has exited has
   * no command line.
   */
  public hasWorker(): boolean {
    const pid = readFileSync(join(this.root, '.setup/worker'), 'utf8');
    try {
      return readFileSync(`/proc/${pid}/cmdline`, 'utf8').startsWith('sleep');
    } catch {
      return false;
    }
  }

  /** Returns the files that vitest was started for since the last time. */
  public takeStarted(): readonly string[] {
    const started = this.calls().map((line) => line.replace(/ .*/, ''));
    this.write({ '.setup/calls': '' });
    return started;
  }

  private options(): { cwd: string; env: NodeJS.ProcessEnv } {
    const env = {
      PATH: `${join(this.root, 'bin')}:${process.env['PATH'] ?? ''}`,
      // Keeps these runs off the real engine and its lock.
      DOCKER_HOST: `unix://${this.root}/no.sock`,
      TMPDIR: join(this.root, '.git'),
    };
    return { cwd: this.root, env };
  }
}
