// checkov, which scans synthesised stacks, from PyPI in a virtual environment of its own.
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { installPackages } from './apt.mjs';
import { must, run, which } from './command.mjs';
import { exclusively } from './lock.mjs';
import { SETUP } from './paths.mjs';
import { SetupError } from './report.mjs';
import { hasApt } from './system.mjs';

/** Its rules are part of it: another release may find something else. */
const VERSION = '3.3.30';
const DIRECTORY = join(SETUP, 'checkov');
const MARKER = join(DIRECTORY, 'installed');
const PYTHON = 'python3';
const OWN_PYTHON = join(DIRECTORY, 'bin/python');
const PACKAGE = ['--only-binary', ':all:', `checkov==${VERSION}`];
/** Compiling what is never run would take a third of the time. */
const PIP_INSTALL = ['-m', 'pip', 'install', '--no-input', '--disable-pip-version-check', '--no-compile'];
const UV_SECONDS = 300;

/** Installs checkov unless it is there. Prints nothing: it takes some seconds beside other work. Resolves to its path. */
export function provideCheckov() {
  return exclusively('checkov', async () => {
    if (!isInstalled()) await install();
    return join(DIRECTORY, 'bin/checkov');
  });
}

function isInstalled() {
  return existsSync(MARKER) && readFileSync(MARKER, 'utf8') === VERSION;
}

async function install() {
  rmSync(DIRECTORY, { recursive: true, force: true });
  await makeEnvironment();
  if (!(await installedByUv()))
    await must(
      OWN_PYTHON,
      [...PIP_INSTALL, ...PACKAGE],
      'checkov could not be installed: check that PyPI can be reached with pip',
      { output: 'checkov' },
    );
  writeFileSync(MARKER, VERSION);
}

/** Tries uv, which takes a fifth of pip's time. Of pip's settings it gets the index alone, so it may fail. */
async function installedByUv() {
  const options = { output: 'checkov', timeoutSeconds: UV_SECONDS };
  if ((await run(OWN_PYTHON, [...PIP_INSTALL, 'uv'], options)).code !== 0) return false;
  const configured = await run(OWN_PYTHON, ['-m', 'pip', 'config', 'get', 'global.index-url']);
  const index = process.env.PIP_INDEX_URL || configured.stdout.trim();
  const install = ['pip', 'install', '--python', OWN_PYTHON, '--no-cache', ...PACKAGE];
  const env = index === '' ? {} : { UV_DEFAULT_INDEX: index };
  return (await run(join(DIRECTORY, 'bin/uv'), install, { ...options, env })).code === 0;
}

// Debian and Ubuntu keep a part of Python that this needs in a package of its own.
async function makeEnvironment() {
  const make = () => run(PYTHON, ['-m', 'venv', DIRECTORY], { output: 'checkov' });
  if (which(PYTHON) !== undefined && (await make()).code === 0) return;
  if (!hasApt()) {
    throw new SetupError('checkov needs Python 3.9 or newer with venv and pip: install it.');
  }
  await installPackages(['python3-venv']);
  if ((await make()).code !== 0) throw new SetupError('python3 -m venv fails: install python3-venv.');
}
