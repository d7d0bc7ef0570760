// Removes the Docker resources that a network of simulated machines left behind.
import { must, run } from './command.mjs';
import { removeResources } from './resources.mjs';
import { DISK_LABEL, releaseDisk } from './machine-disks.mjs';

/**
 * Removes `resources` (see resources.mjs). Detaches the loop device of a disk volume before removing the
 * volume. Resolves to the resources that could not be removed.
 */
export async function removeLeftovers(resources) {
  const containers = resources.filter(({ kind }) => kind === 'container');
  const others = resources.filter(({ kind }) => kind !== 'container');
  const left = await removeResources(containers); // A disk can only be released once no machine uses it.
  const disks = new Set(await diskVolumes());
  for (const { kind, name } of others) {
    if (kind === 'volume' && disks.has(name)) await releaseDisk(name);
  }
  return [...left, ...(await removeResources(others))];
}

async function diskVolumes() {
  const names = await must(
    'docker',
    ['volume', 'ls', '--filter', `label=${DISK_LABEL}`, '--format', '{{.Name}}'],
    'The Docker engine does not answer',
  );
  return names.split('\n');
}

/** Removes the tags that were used to push images to a simulator registry: `127.0.0.1:<port>/<prefix>…`. */
export async function removePushNames(prefix) {
  const { stdout } = await run('docker', [
    'images',
    '--filter',
    `reference=127.0.0.1:*/${prefix}*/*`,
    '--format',
    '{{.Repository}}:{{.Tag}}',
  ]);
  for (const name of stdout.split('\n').filter((line) => line !== '')) await run('docker', ['rmi', name]);
}
