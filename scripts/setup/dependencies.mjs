// Installs the npm packages of the lockfile, and generates the provider bindings package.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { must } from './command.mjs';
import { isInstalled } from './installed.mjs';
import { ROOT } from './paths.mjs';
import { step } from './report.mjs';
import { installFromTarballs } from './tarball-install.mjs';

/**
 * Runs `npm ci` if node_modules is missing or differs from the lockfile. Then regenerates the bindings if
 * their schema changed.
 */
export async function installDependencies() {
  await installPackages();
  await step('bindings of aliyun/alicloud', () =>
    must(
      process.execPath,
      ['providers/alicloud/scripts/generate.mjs'],
      'the bindings could not be made from providers/alicloud/schema.json: restore that file',
    ).then((stdout) => stdout || 'as in their schema'),
  );
}

async function installPackages() {
  if (upToDate()) return step('npm packages', () => 'as in package-lock.json');
  const install = async () => {
    if (await installFromTarballs()) return;
    const sentence = 'npm ci failed: check that the npm registry can be reached';
    await must('npm', ['ci', '--no-audit', '--no-fund'], sentence, { output: 'npm' });
  };
  return step('npm packages: npm ci', install, '30 s');
}

function upToDate() {
  try {
    const [lock, installed] = ['package-lock.json', 'node_modules/.package-lock.json'].map((name) =>
      JSON.parse(readFileSync(join(ROOT, name), 'utf8')),
    );
    return isInstalled(lock, installed);
  } catch {
    return false;
  }
}
