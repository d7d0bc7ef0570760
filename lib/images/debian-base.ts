import { execFile } from 'node:child_process';
import { existsSync, mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { AgentError } from '../rollout/agent/agent-error';
import { Engine, lastLine } from '../rollout/agent/engine/engine';

const KEYRING = '/usr/share/keyrings/debian-archive-keyring.gpg';
const PACKAGES = ['mmdebstrap', 'debian-archive-keyring'];
/** Debian testing updates its package lists constantly, and apt would reject a mirror that lags behind. */
const DEBIAN_TESTING = 'forky';
const IMPORT_SECONDS = 1800;
/** Matches mmdebstrap's errors for an architecture whose programs this computer cannot run. */
const NO_EMULATION = /arch-test|qemu/;

/** Which Debian base image to build, and from which mirror. */
export interface DebianBase {
  readonly name: string;
  readonly suite: string;
  readonly architecture: string;
  readonly mirror: string;
}

/**
 * Builds a Debian image from signed packages, for an engine that cannot get one from a registry.
 * @throws AgentError if this machine cannot run mmdebstrap, or the mirror does not respond
 */
export async function buildDebianBase(
  engine: Engine,
  base: DebianBase,
  print: (line: string) => void,
): Promise<void> {
  const { name, suite, architecture, mirror } = base;
  await provideMmdebstrap(print);
  print(`building Debian ${suite} from ${mirror}`);
  using folder = mkdtempDisposableSync(join(tmpdir(), 'brokers-debian-'));
  const archive = join(folder.path, 'base.tar');
  const deb = suite === DEBIAN_TESTING ? 'deb [check-valid-until=no]' : 'deb';
  const args = [
    ...['--variant=minbase', `--architectures=${architecture}`, `--keyring=${KEYRING}`],
    ...['--dpkgopt=force-unsafe-io', '--aptopt=Acquire::Languages "none"', suite, archive],
    `${deb} ${mirror} ${suite} main`,
    `${deb} ${mirror} ${suite}-updates main`,
    `${deb} ${mirror}-security ${suite}-security main`,
  ];
  await run('mmdebstrap', args, (reason) => explainBuildFailure(base, reason));
  await engine.require(
    ['import', `--platform=linux/${architecture}`, archive, name],
    `${name} cannot be imported`,
    { limitSeconds: IMPORT_SECONDS },
  );
}

/** Returns the error message, with its fix, for the last line of a failed mmdebstrap run. */
export function explainBuildFailure({ architecture, mirror }: DebianBase, reason: string): string {
  return NO_EMULATION.test(reason)
    ? `Debian for ${architecture} cannot be built on this computer; set a registry in mirrors, or install the packages arch-test and qemu-user-static: ${reason}`
    : `Debian cannot be built from ${mirror}; set another mirror in mirrors: ${reason}`;
}

async function provideMmdebstrap(print: (line: string) => void): Promise<void> {
  if (existsSync('/usr/bin/mmdebstrap') && existsSync(KEYRING)) return;
  if (process.getuid?.() !== 0 || !existsSync('/usr/bin/apt-get')) {
    throw new AgentError(
      `no reachable registry has Debian's base image: set one in mirrors, or install the packages ${PACKAGES.join(' and ')} on Linux`,
    );
  }
  print(`installing ${PACKAGES.join(' and ')}, to build Debian's base image`);
  const explain = (reason: string) => `mmdebstrap cannot be installed: ${reason}`;
  await run('apt-get', ['update'], explain);
  await run('apt-get', ['install', '--yes', '--no-install-recommends', ...PACKAGES], explain);
}

async function run(
  program: string,
  args: readonly string[],
  explain: (reason: string) => string,
): Promise<void> {
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' };
  await promisify(execFile)(program, args, { env, maxBuffer: Infinity }).catch((error: unknown) => {
    throw new AgentError(explain(lastLine((error as Error).message)));
  });
}
