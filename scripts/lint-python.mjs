// `npm run lint:python`: ruff and `mypy --strict` on the Python files that ruff.toml does not exempt.
import { join, resolve } from 'node:path';
import { readArguments } from './setup/arguments.mjs';
import { must, run } from './setup/command.mjs';
import { ROOT, WORK } from './setup/paths.mjs';
import { providePythonLinters } from './setup/python-tools.mjs';
import { runMain, say } from './setup/report.mjs';

const HELP = `Usage: npm run lint:python [-- OPTION]

Checks Python files with ruff and with mypy --strict, and installs both from PyPI the first time.

  --folder FOLDER   check this folder instead of the project
  --help            print this

Exit code: 0 nothing found, 1 something found, 2 wrong usage, 130 interrupted.`;

/** As in ruff.toml. The scripts run on hosts and in images, and Debian 12 has this release. */
const OLDEST_PYTHON = '3.11';

async function lint({ folder = ROOT }) {
  const { ruff, mypy } = await providePythonLinters();
  const check = ['check', '--no-cache', '--config', join(ROOT, 'ruff.toml'), resolve(folder)];
  const listed = await must(ruff, [...check, '--show-files'], `ruff cannot list ${folder}: correct --folder`);
  const files = listed.split('\n').filter(Boolean);
  say(`${files.length} Python files`);
  if (files.length === 0) return 0;
  const results = [
    await run(ruff, [...check, '--output-format=concise']),
    await run(mypy, [
      '--strict',
      '--python-version',
      OLDEST_PYTHON,
      '--cache-dir',
      join(WORK, 'mypy'),
      ...files,
    ]),
  ];
  for (const { stdout, stderr } of results) say(`${stdout}${stderr}`.trimEnd());
  return results.every(({ code }) => code === 0) ? 0 : 1;
}

const chosen = readArguments(HELP, { folder: { type: 'string' } });
await runMain(() => lint(chosen));
