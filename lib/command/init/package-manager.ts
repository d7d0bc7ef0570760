/** Finds the package manager of a project, so that `init` adds no second lock file. */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { readSetting } from './project-settings';

const FILES = {
  pnpm: ['pnpm-lock.yaml', 'pnpm-workspace.yaml'],
  yarn: ['yarn.lock', '.yarnrc.yml'],
  npm: ['package-lock.json', 'npm-shrinkwrap.json'],
} as const;
const NAMES = ['pnpm', 'yarn', 'npm'] as const;

/** A package manager other than npm. */
export interface PackageManager {
  readonly name: 'pnpm' | 'yarn';
  /** The folder of its lock file. */
  readonly root: string;
  /** Whether Yarn resolves packages without a `node_modules` folder. */
  readonly isPlugAndPlay: boolean;
}

/** Goes by the nearest `packageManager` field or lock file. Returns nothing for npm. */
export function findPackageManager(root = process.cwd()): PackageManager | undefined {
  const has = (file: string): boolean => existsSync(join(root, file));
  const declared = String(readSetting(join(root, 'package.json'), ['packageManager']));
  const name =
    NAMES.find((each) => declared.startsWith(`${each}@`)) ?? NAMES.find((each) => FILES[each].some(has));
  if (name === undefined) return dirname(root) === root ? undefined : findPackageManager(dirname(root));
  if (name === 'npm') return undefined;
  const found = { name, root, isPlugAndPlay: name === 'yarn' && has('.pnp.cjs') };
  if (FILES[name].some(has)) return found;
  // A member of a workspace may repeat the field.
  const above = dirname(root) === root ? undefined : findPackageManager(dirname(root));
  return above?.name === name ? above : found;
}
