// Provides a running Docker engine.
import { spawn } from 'node:child_process';
import { accessSync, constants, existsSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { installPackages } from './apt.mjs';
import { must, run, which } from './command.mjs';
import { LOGS, SETUP, made } from './paths.mjs';
import { SetupError, step } from './report.mjs';
import { hasApt, isRoot } from './system.mjs';

const START_SECONDS = 60;
const DEFAULT_HOST = 'unix:///var/run/docker.sock';
const INSTALL =
  'install Docker Engine (https://docs.docker.com/engine/install/), Docker Desktop or Colima, and start it';

/**
 * Finds, installs or starts the engine. Resolves to the variables that point Terraform to the same engine.
 */
export async function provideEngine() {
  if (which('docker') === undefined) await installEngine('The docker command is not on PATH');
  const { problem } = await ask();
  if (problem !== undefined) await bringUp(problem);
  await step('Docker engine', async () => (await ask()).version);
  return environment();
}

/**
 * Returns whether this machine may have a Docker engine. If not, there are no containers to clean up either.
 */
export async function mayHaveEngine() {
  if (which('docker') === undefined) return false;
  return (await host()).address !== DEFAULT_HOST || hasDaemon() || (await ask()).version !== undefined;
}

/** Resolves to the engine's `{ version }`, or to `{ problem }` with the reason why it does not respond. */
async function ask() {
  const { code, stdout, stderr, timedOut } = await run(
    'docker',
    ['version', '--format', '{{.Server.Version}}'],
    {
      timeoutSeconds: 15,
    },
  );
  if (code === 0 && stdout.trim() !== '') return { version: stdout.trim() };
  return { problem: timedOut ? 'no answer in 15 s' : stderr.trim().split('\n').at(-1) || 'no answer' };
}

// Returns the engine's address. `shown` omits any credentials in the URL.
async function host() {
  const address =
    process.env.DOCKER_HOST ||
    (await run('docker', ['context', 'inspect', '--format', '{{.Endpoints.docker.Host}}'])).stdout.trim() ||
    DEFAULT_HOST;
  return { address, shown: address.replace(/\/\/[^/]*@/, '//') };
}

// Sets DOCKER_HOST, because the tests deploy stacks of earlier releases, which ignore Docker contexts.
async function environment() {
  const { address } = await host();
  return address === DEFAULT_HOST ? {} : { DOCKER_HOST: address };
}

async function bringUp(problem) {
  const { address, shown } = await host();
  if (address !== DEFAULT_HOST) {
    const source = process.env.DOCKER_HOST
      ? 'unset DOCKER_HOST'
      : 'choose another one with `docker context use`';
    throw new SetupError(
      `The Docker engine at ${shown} does not answer: start it, or ${source} (${problem}).`,
    );
  }
  if (isForbidden(new URL(DEFAULT_HOST).pathname)) {
    throw new SetupError(
      'This user may not use the Docker engine: add it to the group docker (`sudo usermod -aG docker $USER`, then log in again), or run this as root.',
    );
  }
  if (!hasDaemon()) {
    await installEngine('No Docker engine answers and none is installed');
  } else if (!isRoot()) {
    throw new SetupError(
      'The Docker engine does not answer: start it with `sudo systemctl start docker`, or run this as root.',
    );
  }
  if ((await ask()).version !== undefined) return; // installing the package started it
  await step('Docker engine: starting', () => (hasSystemd() ? startService() : startDaemon()), '5 s');
}

function isForbidden(socket) {
  try {
    accessSync(socket, constants.W_OK);
    return false;
  } catch (error) {
    return error.code === 'EACCES';
  }
}

async function installEngine(reason) {
  if (!hasApt())
    throw new SetupError(
      `${reason}: ${INSTALL}${isRoot() ? '' : ', or run this as root on Debian or Ubuntu'}.`,
    );
  // mmdebstrap is small, and is needed if no image registry is reachable. A separate apt run would take 10 s.
  await installPackages(['docker.io', 'iptables', 'ca-certificates'], ['docker-cli', 'mmdebstrap']);
}

async function startService() {
  await must('systemctl', ['start', 'docker'], 'Docker could not be started: look at `journalctl -u docker`');
  await answering(() => false, 'look at `journalctl -u docker`');
}

async function startDaemon() {
  const log = join(made(LOGS), 'dockerd.log');
  removeStalePidFiles();
  const stream = openSync(log, 'a');
  // dockerd needs its temporary folder for as long as it runs, but the tests' TMPDIR is deleted when they
  // end.
  const env = { ...process.env, TMPDIR: undefined };
  const daemon = spawn('dockerd', [], { cwd: '/', env, detached: true, stdio: ['ignore', stream, stream] });
  daemon.unref();
  let ended = false;
  daemon.once('exit', () => (ended = true));
  daemon.once('error', () => (ended = true));
  writeFileSync(join(made(SETUP), 'dockerd.pid'), `${daemon.pid}\n`);
  await answering(() => ended, `its log is ${log}`);
}

async function answering(hasEnded, hint) {
  const deadline = Date.now() + START_SECONDS * 1000;
  while ((await ask()).version === undefined) {
    if (hasEnded()) throw new SetupError(`The Docker engine ended right after its start: ${hint}.`);
    if (Date.now() > deadline)
      throw new SetupError(`The Docker engine does not answer ${START_SECONDS} s after its start: ${hint}.`);
    await sleep(200);
  }
}

// An ordinary user's PATH does not include the sbin folders.
function hasDaemon() {
  return which('dockerd', `${process.env.PATH}:/usr/sbin:/usr/local/sbin`) !== undefined;
}

function hasSystemd() {
  return existsSync('/run/systemd/system') && which('systemctl') !== undefined;
}

// After a power cut, another process may have the PID in these files, and the Docker engine then fails to
// start.
function removeStalePidFiles() {
  const files = { dockerd: '/var/run/docker.pid', containerd: '/var/run/docker/containerd/containerd.pid' };
  for (const [name, file] of Object.entries(files)) {
    if (existsSync(file) && processName(readFileSync(file, 'utf8').trim()) !== name) rmSync(file);
  }
}

function processName(pid) {
  try {
    return readFileSync(`/proc/${pid}/comm`, 'utf8').trim();
  } catch {
    return undefined;
  }
}
