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
 * Counts the tests of one file, or one check such as lint.
 * @typedef {object} Result
 * @property {string} name
 * @property {number} passed
 * @property {number} failed
 * @property {Record<string, number>} seconds by file
 */

/** Matches the variables that choose other images, values or programs for the same code. */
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

  /** Reads what has passed. Ignores results of other code, and a file that cannot be read. */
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
      // Nothing has passed then.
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
   * Keeps a pass at once, so that it outlives a kill. A result counts only if the code is still the one that the
   * run began with.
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
   * Hashes names and contents, so that a commit changes nothing. The times only order the files.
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
