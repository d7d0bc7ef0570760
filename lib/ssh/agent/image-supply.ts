import { ImageArchives } from '../../images/archives';
import { TransferredImage } from '../../images/wanted-image';
import { Pool, ReachedMachine } from '../../machine/agent/pool/pool';
import { servicesAt } from '../../machine/agent/pool/request';
import { problemOf } from '../../rollout/agent/agent-error';
import { Verdict } from '../../rollout/agent/findings';
import { inParallel, runWithErrorLabel } from '../../rollout/rules/targets';
import { ImageDistribution } from './image-distribution';
import { ImageServer, openImageServer } from './image-server';
import { SshRequest } from './request';
import { imagesAt, saveImages } from './saved-images';
import { SshMachine } from './ssh-machine';

/** Puts images on a server; see `ImageDistribution.provide`. By default, they are the declared ones. */
type ImageProvider = (server: ReachedMachine, names?: readonly string[]) => Promise<readonly Verdict[]>;

/** Supplies the servers of a request with their images, in one step of a deploy or in one command. */
export class ImageSupply {
  private readonly servers = new Map<string, Promise<ImageServer>>();

  /** @param keepsArchives whether the servers keep what they receive. A mere check leaves no files */
  public constructor(
    private readonly pool: Pool,
    private readonly request: SshRequest,
    private readonly machineOf: (login: string) => SshMachine,
    private readonly keepsArchives = true,
  ) {}

  /** Lets `work` provide images, for which `peers` are asked first. Then removes the temporary archives. */
  public async use<Result>(
    peers: readonly ReachedMachine[],
    work: (provide: ImageProvider) => Promise<Result>,
  ): Promise<Result> {
    const { groups, recipes } = this.request;
    const print = this.pool.io.print.bind(this.pool.io);
    const opened = await inParallel(peers, (peer) =>
      this.open(peer).catch((error: unknown) => {
        print(problemOf(error));
        return [];
      }),
    );
    const archives = new ImageArchives({ recipes, print });
    const distribution = new ImageDistribution({ groups, servers: opened.flat(), archives, print });
    try {
      return await work(async (server, names = imagesAt(groups, server.address)) =>
        distribution.provide(
          await this.open(server),
          names.map((name) => this.describe(name)),
        ),
      );
    } finally {
      archives.remove();
    }
  }

  /**
   * Restores the images that servers have lost, or whose tags have moved, since they were prepared.
   * @param which those in the code, or those in the installed units
   * @throws RollOutError
   */
  public async restore(servers: readonly ReachedMachine[], which: 'declared' | 'installed'): Promise<void> {
    const { pool, groups } = this.request;
    const found = await inParallel(servers, async (server) => {
      const { architecture, installed, images } = await this.open(server);
      const needed = servicesAt(groups, server.address).flatMap(({ container, image }) =>
        which === 'declared' ? image.name : (installed.get(container) ?? []),
      );
      const names = [...new Set(needed)].filter((name) => {
        const own = images.filter((image) => image.name === name);
        return !own.some(({ place }) => place === 'tag') || new Set(own.map(({ layers }) => layers)).size > 1;
      });
      // The roll-out reports an engine that is down.
      return architecture === undefined || names.length === 0 ? [] : { server, names };
    });
    const incomplete = found.flat();
    if (incomplete.length === 0) return;
    await this.use((await this.pool.survey()).reached, (provide) =>
      inParallel(incomplete, ({ server, names }) =>
        runWithErrorLabel(server.login, async () => {
          await provide(server, names);
          await saveImages(pool.name, names, server);
        }),
      ),
    );
  }

  private open(server: ReachedMachine): Promise<ImageServer> {
    return this.servers.getOrInsertComputed(server.address, () =>
      openImageServer(this.request, server, this.machineOf(server.login), this.pool.io, this.keepsArchives),
    );
  }

  /** A unit may have an image that is no longer in the code. */
  private describe(name: string): TransferredImage {
    return this.request.images.find((image) => image.name === name) ?? { name, pulls: false, mirrors: {} };
  }
}
