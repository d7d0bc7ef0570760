import { createReadStream, statSync } from 'node:fs';
import { formatBytes } from '../../core/model/text/sizes';
import { shellQuote } from '../../core/node/container-options';
import { shortName, withTag } from '../../images/saved-images';
import { ImageArchive, TransferredImage } from '../../images/wanted-image';
import { DELIVERY_SECONDS, execOrThrow, scriptCommand } from '../../machine/agent/commands';
import { ReachedMachine } from '../../machine/agent/pool/pool';
import { servicesAt } from '../../machine/agent/pool/request';
import { AgentError } from '../../rollout/agent/agent-error';
import { engineReason } from '../../rollout/agent/engine/engine';
import { RollOutIo } from '../../rollout/rules/control';
import { SshRequest } from './request';
import { archiveOf, imagesAt } from './saved-images';
import { SshMachine } from './ssh-machine';

/** Lists the images that any deployment has sent. No other image is ever removed. */
const SENT = '/etc/brokers/sent-images';
/** Time limit for sending or fetching one archive. */
export const TRANSFER_SECONDS = 4 * 3600;
const PROGRESS_MILLISECONDS = 10_000;

/** Lists the images that a machine's hosts need, and that are missing on it. */
export async function missingImages(
  { images, groups }: SshRequest,
  { machine, address }: ReachedMachine,
): Promise<readonly TransferredImage[]> {
  const names = new Set(servicesAt(groups, address).map(({ image }) => image.name));
  const { stdout } = await machine.exec(
    `for name in ${[...names].map(shellQuote).join(' ')}; do docker image inspect "$name" >/dev/null || echo "$name"; done`,
  );
  return images.filter(({ name }) => stdout.split('\n').includes(name));
}

/**
 * Loads a local archive into a machine's engine.
 * @param deployment keeps the archive of a single image, which it would otherwise save again. @default none
 * @throws AgentError
 */
export async function sendImages(
  machine: SshMachine,
  { path, names }: ImageArchive,
  io: RollOutIo,
  deployment?: string,
): Promise<void> {
  const { size } = statSync(path);
  io.print(`${machine.name}: receiving ${Object.keys(names).join(', ')} (${formatBytes(size)})`);
  // The script removes a second name, which must not be another spelling of the first.
  const pairs = Object.entries(names).flatMap(([name, saved]) => [
    name,
    shortName(withTag(name)) === shortName(saved) ? name : saved,
  ]);
  const [first = '', savedAs] = pairs;
  const isKeepable = deployment !== undefined && pairs.length === 2 && first === savedAs;
  const kept = isKeepable ? archiveOf(deployment, first) : '';
  const command = scriptCommand('ssh-load-images', SENT, kept, String(size), ...pairs);
  let file: { readonly bytesRead: number } = { bytesRead: 0 };
  const progress = setInterval(() => {
    const percent = Math.floor((100 * file.bytesRead) / size);
    io.print(`${machine.name}: ${percent < 100 ? `received ${percent} % of` : 'unpacking'} its images`);
  }, PROGRESS_MILLISECONDS);
  try {
    const read = () => (file = createReadStream(path, { highWaterMark: 1024 * 1024 }));
    const { code, stderr } = await machine.feed(command, read, TRANSFER_SECONDS);
    if (code !== 0) throw new AgentError(`Docker could not load the images: ${engineReason(stderr)}`);
  } finally {
    clearInterval(progress);
  }
}

/** Lists the images that other deployments run on a machine. */
export function listImagesOfOthers({ address, others }: ReachedMachine): readonly string[] {
  return others.flatMap(({ record }) => imagesAt(record?.groups ?? [], address));
}

/** Removes the sent images that no other deployment and no container has. @param only by default, all */
export async function removeImages(server: ReachedMachine, only: readonly string[] = []): Promise<void> {
  const { machine, login } = server;
  const script = scriptCommand('ssh-remove-images', SENT, only.join('\n'), ...listImagesOfOthers(server));
  await execOrThrow(machine, script, `${login}: images cannot be removed`, {
    limitSeconds: DELIVERY_SECONDS,
  });
}
