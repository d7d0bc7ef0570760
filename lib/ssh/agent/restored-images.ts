import { ImageArchives } from '../../images/archives';
import { MachineEngine } from '../../machine/agent/machine-engine';
import { Reached } from '../../machine/agent/pool/pool';
import { RollOutIo } from '../../rollout/rules/control';
import { labelled, inParallel } from '../../rollout/rules/targets';
import { missingImages, sendImages } from './images';
import { SshRequest } from './request';
import { saveImages } from './saved-images';
import { SshMachine } from './ssh-machine';

/** Sends the images that servers have lost since they were prepared. @throws RollOutError */
export async function restoreImages(
  request: SshRequest,
  servers: readonly Reached[],
  machineOf: (login: string) => SshMachine,
  io: RollOutIo,
): Promise<void> {
  let archives: ImageArchives | undefined;
  const restore = async (server: Reached): Promise<void> => {
    const missing = await missingImages(request, server);
    if (missing.length === 0) return;
    const { code, stdout } = await new MachineEngine(server.machine).run([
      'version',
      '--format={{.Server.Arch}}',
    ]);
    // The roll-out reports an engine that is down.
    if (code !== 0) return;
    archives ??= new ImageArchives({ recipes: request.recipes, print: io.print.bind(io) });
    await sendImages(machineOf(server.login), { missing, architecture: stdout.trim() }, archives, io);
    await saveImages(request.pool.name, request.groups, server);
  };
  try {
    await inParallel(servers, (server) => labelled(server.login, () => restore(server)));
  } finally {
    archives?.remove();
  }
}
