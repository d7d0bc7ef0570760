import { load } from '../../../scripts/load';

/** Mirrors the type in scripts/suites/files.mjs. */
export interface TestFile {
  readonly path: string;
  readonly suite: string;
  readonly load: string;
  readonly seconds: number;
  readonly measured: boolean;
}

/** Loads a module of scripts/suites. */
export function loadSuites<T>(name: string): Promise<T> {
  return load<T>(`../suites/${name}`);
}

/** Lists the end-to-end files of `root`, which defaults to this checkout. */
export async function testFiles(root?: string): Promise<readonly TestFile[]> {
  return (await loadSuites<{ testFiles: (root?: string) => TestFile[] }>('files')).testFiles(root);
}
