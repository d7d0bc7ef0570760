// The base of the images that are built here: Debian from a registry, or made by mmdebstrap.
// The set-up makes it beside `npm ci` and the compiler, so it cannot load `makeDebian` of lib/images.
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { installPackages } from './apt.mjs';
import { must, run, which } from './command.mjs';
import { SOURCE_LABEL, inTurn, isBuiltFrom } from './docker-build.mjs';
import { fingerprint } from './fingerprint.mjs';
import { WORK, made } from './paths.mjs';
import { isOnEngine, pull } from './pull.mjs';
import { SetupError, step } from './report.mjs';
import { hasApt, isRoot } from './system.mjs';

const MIRROR = process.env.BROKERS_DEBIAN_MIRROR || 'http://deb.debian.org/debian';
const SECURITY = MIRROR.replace(/\/debian\/?$/, '/debian-security');
const KEYRING = '/usr/share/keyrings/debian-archive-keyring.gpg';

/** Releases whose mirrors renew their lists all the time: of a mirror that is some weeks old, apt would take nothing. */
const RENEWED = ['forky'];

/**
 * Settings of the images, as those of a registry have them: `dpkg` does not wait for the disk after each file, since a build that a
 * power cut ends begins anew, and `apt` fetches no translations.
 */
const SETTINGS = ['--dpkgopt=force-unsafe-io', '--aptopt=Acquire::Languages "none"'];

/** Runs in a mount namespace of its own, so that the kernel takes everything back however it ends. */
const MAKE = `
  folder=$1 name=$2 label=$3 suite=$4; shift 4
  mount -t tmpfs tmpfs "$folder" || echo "$folder stays on the disk"
  TMPDIR=$folder mmdebstrap "$suite" "$folder/base.tar" "$@"
  docker import --change "LABEL $label" "$folder/base.tar" "$name"`;

/** Bases that are being provided, or were, by their release: images that are built side by side share them. */
const provided = new Map();

/**
 * Resolves to the name of an image of Debian's release `suite`, e.g. `trixie`, that the engine has. A registry is asked
 * only when `registry` is true.
 */
export function provideBase({ registry, suite }) {
  const known = provided.get(suite) ?? findBase({ registry, suite });
  provided.set(suite, known);
  return known;
}

async function findBase({ registry, suite }) {
  const pulled = `debian:${suite}-slim`;
  const own = `cdktf-brokers/debian:${suite}`;
  if (await isOnEngine(pulled)) return pulled;
  if (await isBuiltFrom(own, source(suite))) return own;
  if (registry && (await pullBase(pulled))) return pulled;
  await provideMmdebstrap();
  await inTurn(() =>
    step(
      `images: Debian ${suite} by mmdebstrap, no image registry answers`,
      () => makeBase(suite, own),
      '20 s',
    ),
  );
  return own;
}

async function pullBase(name) {
  let failure;
  await step(`images: pulling ${name}`, async () => {
    failure = await pull(name);
    return failure?.reason;
  });
  return failure === undefined;
}

function sources(suite) {
  const deb = RENEWED.includes(suite) ? 'deb [check-valid-until=no]' : 'deb';
  return [
    `${deb} ${MIRROR} ${suite} main`,
    `${deb} ${MIRROR} ${suite}-updates main`,
    `${deb} ${SECURITY} ${suite}-security main`,
  ];
}
const source = (suite) => fingerprint(suite, sources(suite), SETTINGS);

async function makeBase(suite, name) {
  const folder = mkdtempSync(join(made(WORK), 'debian-'));
  const apart = (await run('unshare', ['--mount', 'true'])).code === 0 ? ['unshare', '--mount'] : [];
  const values = [folder, name, `${SOURCE_LABEL}=${source(suite)}`, suite];
  const options = ['--variant=minbase', `--keyring=${KEYRING}`, ...SETTINGS];
  const [program, ...args] = [...apart, 'sh', '-euc', MAKE, 'sh', ...values, ...options, ...sources(suite)];
  try {
    await must(
      program,
      args,
      `Debian could not be fetched from ${MIRROR}: name a mirror that this machine reaches in BROKERS_DEBIAN_MIRROR, or images in BROKERS_RABBITMQ_IMAGE and BROKERS_PROXY_IMAGE`,
      { output: `debian-${suite}` },
    );
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

async function provideMmdebstrap() {
  if (!isRoot()) {
    throw new SetupError(
      'No image registry answers, and building the images without one needs root: run this as root, or name images that the engine has in BROKERS_RABBITMQ_IMAGE and BROKERS_PROXY_IMAGE.',
    );
  }
  if (which('mmdebstrap') !== undefined && existsSync(KEYRING)) return;
  if (!hasApt()) {
    throw new SetupError(
      'No image registry answers, and building the images without one needs mmdebstrap and the keys of Debian: install the packages mmdebstrap and debian-archive-keyring.',
    );
  }
  await installPackages(['mmdebstrap', 'debian-archive-keyring']);
}
