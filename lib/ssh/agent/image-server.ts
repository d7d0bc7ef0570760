import { ImageSource } from '../../core/model/hosts/image-source';
import { withTag } from '../../images/saved-images';
import { ImageArchive } from '../../images/wanted-image';
import { commandLine } from '../../machine/agent/commands';
import { MachineEngine } from '../../machine/agent/machine-engine';
import { ReachedMachine } from '../../machine/agent/pool/pool';
import { AgentError } from '../../rollout/agent/agent-error';
import { engineReason } from '../../rollout/agent/engine/engine';
import { inspectSource } from '../../rollout/agent/engine/source-inspection';
import { RollOutIo } from '../../rollout/rules/control';
import { ImageInventory, readInventory, StoredImage } from './image-inventory';
import { listImagesOfOthers, sendImages, TRANSFER_SECONDS } from './images';
import { SshRequest } from './request';
import { archiveOf } from './saved-images';
import { SshMachine } from './ssh-machine';

/** A server that provides and receives images. Its methods throw `AgentError`. */
export interface ImageServer extends Pick<ImageInventory, 'architecture' | 'images' | 'installed'> {
  readonly login: string;
  readonly address: string;
  /** The names of the images that other deployments run on it. */
  readonly shared: readonly string[];
  readSource(image: StoredImage): Promise<ImageSource | undefined>;
  /** Gives the image of a container its name again. */
  tag(image: StoredImage): Promise<void>;
  /** Writes an archive of `image` to a local file. */
  download(image: StoredImage, path: string): Promise<void>;
  load(archive: ImageArchive): Promise<void>;
}

/** Reads which of the request's images a server has. @throws AgentError */
export async function openImageServer(
  { pool, images }: SshRequest,
  server: ReachedMachine,
  machine: SshMachine,
  io: RollOutIo,
  keepsArchives: boolean,
): Promise<ImageServer> {
  const { login, address } = server;
  const engine = new MachineEngine(machine);
  const tag = async ({ reference, name }: StoredImage): Promise<void> => {
    await engine.require(['tag', reference, name], `${reference} cannot be tagged as ${name}`);
  };
  const names = images.map(({ name }) => name);
  return {
    ...(await readInventory(pool.name, server, names)),
    login,
    address,
    shared: listImagesOfOthers(server),
    tag,
    readSource: async ({ place, source, reference }) =>
      place === 'archive' ? source : inspectSource(engine, reference),
    download: async ({ name, place, reference }, path) => {
      const args = place === 'archive' ? ['cat', reference] : ['docker', 'save', withTag(name)];
      const { code, stderr } = await machine.download(commandLine(...args), path, TRANSFER_SECONDS);
      if (code !== 0) throw new AgentError(engineReason(stderr));
    },
    load: async (archive) => {
      // The server's own archives may be damaged. Without their ids, they are saved again.
      const ids = Object.keys(archive.names).map((name) => `${archiveOf(pool.name, name)}.id`);
      await machine.exec(commandLine('rm', '-f', ...ids));
      await sendImages(machine, archive, io, keepsArchives ? pool.name : undefined);
    },
  };
}
