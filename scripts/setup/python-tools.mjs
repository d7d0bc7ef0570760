// Installs PyPI tools in separate virtual environments: checkov scans stacks, ruff and mypy check Python.
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { installPackages } from './apt.mjs';
import { must, run, which } from './command.mjs';
import { exclusively } from './lock.mjs';
import { SETUP } from './paths.mjs';
import { SetupError } from './report.mjs';
import { hasApt } from './system.mjs';

/** The packages of each environment. Pinned, because another release may report other problems. */
const ENVIRONMENTS = {
  checkov: { checkov: '3.4.20' },
  ansible: { 'ansible-core': '2.22.1', mitogen: '0.3.54' },
  'python-lint': { ruff: '0.17.9', mypy: '2.5.0' },
};
/** .python-version asks for 3.14, because checkov needs orjson, which has no build for 3.15. */
const PYTHON = 'python3';
/** Skips compiling to bytecode, which would take a third of the time, mostly for code that never runs. */
const PIP_INSTALL = ['-m', 'pip', 'install', '--no-input', '--disable-pip-version-check', '--no-compile'];
const UV_SECONDS = 300;

/**
 * Installs checkov if it is missing, and resolves to its path. Prints nothing, because it takes only seconds
 * and runs in parallel with other work.
 */
export async function provideCheckov() {
  return join(await provide('checkov'), 'checkov');
}

/** Installs ruff and mypy if they are missing. Resolves to their paths. */
export async function providePythonLinters() {
  const programs = await provide('python-lint');
  return { ruff: join(programs, 'ruff'), mypy: join(programs, 'mypy') };
}

/** Installs Ansible and Mitogen if they are missing. Resolves to the folder with their programs. */
export function provideAnsible() {
  return provide('ansible');
}

/** Resolves to the folder with the programs of the environment `name`. */
function provide(name) {
  const marker = join(SETUP, name, 'installed');
  // The programs name their interpreter by its absolute path, and that is a link to the system's Python.
  // So they stop working when the checkout is moved, or when that Python is removed.
  const wanted = [...Object.values(ENVIRONMENTS[name]), pythonOf(name)].join(' ');
  return exclusively(name, async () => {
    if (!existsSync(pythonOf(name)) || !existsSync(marker) || readFileSync(marker, 'utf8') !== wanted) {
      await install(name);
      writeFileSync(marker, wanted);
    }
    return join(SETUP, name, 'bin');
  });
}

async function install(name) {
  const pinned = Object.entries(ENVIRONMENTS[name]).map(([program, version]) => `${program}==${version}`);
  const packages = ['--only-binary', ':all:', ...pinned];
  rmSync(join(SETUP, name), { recursive: true, force: true });
  await makeEnvironment(name);
  if (await installedByUv(name, packages)) return;
  await must(
    pythonOf(name),
    [...PIP_INSTALL, ...packages],
    `${programsOf(name)} could not be installed: check that PyPI can be reached with pip`,
    { output: name },
  );
}

/**
 * Tries uv, which takes a fifth of pip's time. It may fail, because it gets only the index URL from pip's
 * settings.
 */
async function installedByUv(name, packages) {
  const python = pythonOf(name);
  const options = { output: name, timeoutSeconds: UV_SECONDS };
  if ((await run(python, [...PIP_INSTALL, 'uv'], options)).code !== 0) return false;
  const configured = await run(python, ['-m', 'pip', 'config', 'get', 'global.index-url']);
  const index = process.env.PIP_INDEX_URL || configured.stdout.trim();
  const install = ['pip', 'install', '--python', python, '--no-cache', ...packages];
  const env = index === '' ? {} : { UV_DEFAULT_INDEX: index };
  return (await run(join(SETUP, name, 'bin/uv'), install, { ...options, env })).code === 0;
}

// Debian and Ubuntu ship the venv support in a separate package, which is installed if needed.
async function makeEnvironment(name) {
  const make = () => run(PYTHON, ['-m', 'venv', join(SETUP, name)], { output: name });
  if (which(PYTHON) !== undefined && (await make()).code === 0) return;
  if (!hasApt()) {
    throw new SetupError(`Install Python 3.14 with venv and pip, for ${programsOf(name)}.`);
  }
  await installPackages(['python3-venv']);
  if ((await make()).code !== 0) throw new SetupError('python3 -m venv fails: install python3-venv.');
}

const pythonOf = (name) => join(SETUP, name, 'bin/python');
const programsOf = (name) => Object.keys(ENVIRONMENTS[name]).join(' and ');
