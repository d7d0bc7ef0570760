// @ts-check
// Remembers what has passed on exactly this code, so that a later run can skip it.
import { createHash } from 'node:crypto';
import { lstatSync, readFileSync, readlinkSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT, made } from '../setup/paths.mjs';
import { TIMES } from './files.mjs';
import { filesOfTree } from './git.mjs';
import { DOCUMENTATION, READS_DOCUMENTATION } from './table.mjs';

/**
 * The test counts of one file, or of one check such as lint.
 * @typedef {object} Result
 * @property {string} name
 * @property {number} passed
 * @property {number} failed
 * @property {string[]} [reasons] why tests failed
 * @property {Record<string, number>} seconds by file
 */

/**
 * Matches the environment variables that can change results by selecting other images, values or programs.
 */
const DECISIVE = /^(BROKERS_(?!TEST_TALLY$).*|TERRAFORM_BINARY_NAME|DOCKER_HOST|DOCKER_CONTEXT)$/;

export class Journal {
  #root;
  #variables;
  /** @type {string | undefined} */
  #code;
  /** @type {string | undefined} */
  #pages;
  /** @type {Map<string, Result>} */
  #passed = new Map();

  /** Loads the recorded passes. Ignores results for different code, and an unreadable file. */
  constructor(root = ROOT, variables = process.env) {
    this.#root = root;
    this.#variables = Object.entries(variables)
      .filter(([name]) => DECISIVE.test(name))
      .sort();
    [this.#code, this.#pages] = [this.#fingerprint('code'), this.#fingerprint('pages')];
    try {
      const { code, pages, passed } = JSON.parse(readFileSync(join(root, '.setup/passed.json'), 'utf8'));
      if (this.remembers && code === this.#code) this.#passed = new Map(Object.entries(passed));
      for (const name of this.#passed.keys())
        if (pages !== this.#pages && READS_DOCUMENTATION.test(name)) this.#passed.delete(name);
    } catch {
      // Treat it as if nothing has passed.
    }
  }

  /** Is false outside a Git checkout, where the source files cannot be identified. */
  get remembers() {
    return this.#code !== undefined;
  }

  /** @param {string} name */
  passOf(name) {
    return this.#passed.get(name);
  }

  /**
   * Forgets earlier passes.
   * @param {readonly string[]} names
   */
  forget(names) {
    for (const name of names) this.#passed.delete(name);
    this.#write();
  }

  /**
   * Records a pass immediately, so that it survives if the run is killed. A result counts only if the code
   * has not changed since the run began.
   * @param {Result} result
   */
  note(result) {
    if (result.failed > 0 || this.#fingerprint('code') !== this.#code) return;
    if (READS_DOCUMENTATION.test(result.name) && this.#fingerprint('pages') !== this.#pages) return;
    this.#passed.set(result.name, result);
    this.#write();
  }

  #write() {
    if (!this.remembers) return;
    const file = join(made(join(this.#root, '.setup')), 'passed.json');
    writeFileSync(
      `${file}.new`,
      JSON.stringify({ code: this.#code, pages: this.#pages, passed: Object.fromEntries(this.#passed) }),
    );
    renameSync(`${file}.new`, file);
  }

  /**
   * Hashes file names and contents, so that committing does not change the fingerprint. The file of test
   * times is excluded, because it only affects the order of the tests.
   * @param {'code' | 'pages'} part
   */
  #fingerprint(part) {
    const paths = filesOfTree(this.#root)?.filter(
      (path) => path !== TIMES && DOCUMENTATION.test(path) === (part === 'pages'),
    );
    if (paths === undefined) return undefined;
    const hash = createHash('sha256').update(JSON.stringify(this.#variables));
    for (const path of paths) {
      const file = join(this.#root, path);
      const status = lstatSync(file, { throwIfNoEntry: false });
      if (status === undefined || status.isDirectory()) continue;
      hash.update(`${path}\0${status.mode & 0o100}\0${status.size}\0`);
      hash.update(status.isSymbolicLink() ? readlinkSync(file) : readFileSync(file));
    }
    return hash.digest('hex');
  }
}
