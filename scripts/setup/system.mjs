// Checks the release of Node.js, and whether packages can be installed.
import { readFileSync } from 'node:fs';
import { SetupError, step } from './report.mjs';

const OLDEST_NODE = '26.0.0';

export const isRoot = () => process.getuid?.() === 0;

/** Whether version `have` (`26.11.1`) is `wanted` or newer. */
export function isAtLeast(have, wanted) {
  return have.localeCompare(wanted, 'en', { numeric: true }) >= 0;
}

/** Checks Node. */
export async function checkSystem() {
  await step('system', () => {
    const { node } = process.versions;
    if (!isAtLeast(node, OLDEST_NODE)) {
      throw new SetupError(
        `Node ${OLDEST_NODE} or newer is needed, this is ${node}: install it from nodejs.org.`,
      );
    }
    return `${process.platform}, Node ${node}, ${isRoot() ? 'root' : 'not root'}`;
  });
}

/** Whether packages can be installed here with apt-get. */
export function hasApt() {
  return isRoot() && /^ID(_LIKE)?=.*\b(debian|ubuntu)\b/m.test(osRelease());
}

function osRelease() {
  try {
    return readFileSync('/etc/os-release', 'utf8');
  } catch {
    return '';
  }
}
