import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import type { Reporter, TestCase, TestModule, TestSpecification, Vitest } from 'vitest/node';
import { secondsLeft } from './time-left.js';

/** How many seconds each file took on two cores, its preparation included; `npm test -- --write-times` writes it. */
const TIMES = join(import.meta.dirname, 'seconds.json');
/** What a file is taken to need that has no time there. */
const UNKNOWN_SECONDS = 0.5;
const [OFTEN_SECONDS, SELDOM_SECONDS] = [10, 60];
const LONG_SECONDS = 600;
/** Characters of a test's name, of which three stand in a line. */
const NAME_LENGTH = 60;

/** Seconds by file, as they were seen. */
function expectedSeconds(): Readonly<Record<string, number>> {
  return existsSync(TIMES) ? (JSON.parse(readFileSync(TIMES, 'utf8')) as Record<string, number>) : {};
}

/**
 * Tells while tests run how many files have ended, how long the others will take, and which tests run. It writes what each file took to
 * the file that BROKERS_TEST_TIMES names, as seconds by file.
 */
export default class ProgressReporter implements Reporter {
  private readonly expected = expectedSeconds();
  private readonly started = new Map<string, number>();
  private readonly took: Record<string, number> = {};
  /** The test that runs in each file. */
  private readonly running = new Map<string, string>();
  private files: readonly string[] = [];
  private root = '';
  private timer: NodeJS.Timeout | undefined;

  public onInit(vitest: Vitest): void {
    this.root = vitest.config.root;
  }

  public onTestRunStart(specifications: readonly TestSpecification[]): void {
    this.files = specifications.map(({ moduleId }) => this.nameOf(moduleId));
    const period = this.seconds(this.files) > LONG_SECONDS ? SELDOM_SECONDS : OFTEN_SECONDS;
    this.timer = setInterval(() => {
      this.tell();
    }, period * 1000);
  }

  public onTestModuleQueued({ moduleId }: TestModule): void {
    this.started.set(this.nameOf(moduleId), performance.now());
  }

  public onTestCaseReady({ module, name }: TestCase): void {
    this.running.set(this.nameOf(module.moduleId), name);
  }

  public onTestModuleEnd({ moduleId }: TestModule): void {
    const file = this.nameOf(moduleId);
    const now = performance.now();
    this.took[file] = (now - (this.started.get(file) ?? now)) / 1000;
    this.running.delete(file);
  }

  public onTestRunEnd(): void {
    clearInterval(this.timer);
    const target = process.env['BROKERS_TEST_TIMES'];
    if (target !== undefined) writeFileSync(target, JSON.stringify(this.took));
  }

  private tell(): void {
    const ended = Object.keys(this.took);
    const running = [...this.running].map(([file, test]) => `${file}: ${test.slice(0, NAME_LENGTH)}`);
    const progress = `${ended.length} of ${this.files.length} files, ${this.left()}`;
    console.log(`... ${progress}${running.length === 0 ? '' : `; now ${running.join(' | ')}`}`);
  }

  private left(): string {
    const now = performance.now();
    const seconds = secondsLeft(
      this.files.map((file) => {
        const since = this.started.get(file);
        const spent = this.took[file] ?? (since === undefined ? undefined : (now - since) / 1000);
        return { expected: this.seconds([file]), spent, ended: file in this.took };
      }),
    );
    if (seconds < 1) return 'the last ones take longer than usual';
    return seconds < 100
      ? `about ${seconds.toFixed(0)} s left`
      : `about ${(seconds / 60).toFixed(0)} min left`;
  }

  private seconds(files: readonly string[]): number {
    return files.reduce((sum, file) => sum + (this.expected[file] ?? UNKNOWN_SECONDS), 0);
  }

  private nameOf(moduleId: string): string {
    return relative(this.root, moduleId);
  }
}
