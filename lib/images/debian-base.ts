import { execFile } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { AgentError, Engine, lastLine } from '../rollout/agent/engine';

const KEYRING = '/usr/share/keyrings/debian-archive-keyring.gpg';
const PACKAGES = ['mmdebstrap', 'debian-archive-keyring'];
/** The testing release renews its lists all the time. apt would take nothing from a mirror that lags. */
const TESTING = 'forky';
const IMPORT_SECONDS = 1800;

/** Says which Debian is made, and from where. */
export interface DebianBase {
  readonly name: string;
  readonly suite: string;
  readonly architecture: string;
  readonly mirror: string;
}

/**
 * Makes an image of Debian from its signed packages, for an engine that reaches no registry.
 * @throws AgentError where this machine cannot run mmdebstrap, or the mirror does not answer
 */
export async function makeDebian(
  engine: Engine,
  { name, suite, architecture, mirror }: DebianBase,
  print: (line: string) => void,
): Promise<void> {
  await provideMmdebstrap(print);
  print(`making Debian ${suite} from ${mirror}`);
  const folder = mkdtempSync(join(tmpdir(), 'brokers-debian-'));
  const archive = join(folder, 'base.tar');
  const deb = suite === TESTING ? 'deb [check-valid-until=no]' : 'deb';
  const words = [
    ...['--variant=minbase', `--architectures=${architecture}`, `--keyring=${KEYRING}`],
    ...['--dpkgopt=force-unsafe-io', '--aptopt=Acquire::Languages "none"', suite, archive],
    `${deb} ${mirror} ${suite} main`,
    `${deb} ${mirror} ${suite}-updates main`,
    `${deb} ${mirror}-security ${suite}-security main`,
  ];
  try {
    await run('mmdebstrap', words, `Debian cannot be made from ${mirror}; name other mirrors`);
    await engine.require(
      ['import', `--platform=linux/${architecture}`, archive, name],
      `${name} cannot be imported`,
      { limitSeconds: IMPORT_SECONDS },
    );
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

async function provideMmdebstrap(print: (line: string) => void): Promise<void> {
  if (existsSync('/usr/bin/mmdebstrap') && existsSync(KEYRING)) return;
  if (process.getuid?.() !== 0 || !existsSync('/usr/bin/apt-get')) {
    throw new AgentError(
      `no registry answers: name one in mirrors, or install the packages ${PACKAGES.join(' and ')} on Linux`,
    );
  }
  print(`installing ${PACKAGES.join(' and ')}, since no registry answers`);
  const failure = 'mmdebstrap cannot be installed';
  await run('apt-get', ['update'], failure);
  await run('apt-get', ['install', '--yes', '--no-install-recommends', ...PACKAGES], failure);
}

async function run(program: string, words: readonly string[], failure: string): Promise<void> {
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' };
  await promisify(execFile)(program, words, { env, maxBuffer: Infinity }).catch((error: unknown) => {
    throw new AgentError(`${failure}: ${lastLine((error as Error).message)}`);
  });
}
