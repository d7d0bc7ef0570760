import { join } from 'node:path';
import { must } from '../../../scripts/command';

/** Installs `packages` from PyPI below `folder`. Returns the folder with their programs and `python`. */
export async function installPythonPackages(folder: string, ...packages: readonly string[]): Promise<string> {
  const environment = join(folder, 'python');
  await must('python3', '-m', 'venv', environment);
  await must(join(environment, 'bin/pip'), 'install', '--quiet', '--no-compile', ...packages);
  return join(environment, 'bin');
}
