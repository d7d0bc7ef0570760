import { ImageSource } from '../../core/model/hosts/image-source';
import { ImageArchives } from '../../images/archives';
import { assertNoDebianBuild } from '../../images/image-source';
import { verifySavedImage, withTag } from '../../images/saved-images';
import { ImageArchive, TransferredImage } from '../../images/wanted-image';
import { DeclaredPoolGroup } from '../../machine/agent/pool/request';
import { AgentError, problemOf } from '../../rollout/agent/agent-error';
import { Verdict, warning } from '../../rollout/agent/findings';
import { Build, findImages, listLogins, PeerImage, rankBuilds } from './image-builds';
import { ImageServer } from './image-server';
import { imagesAt } from './saved-images';

/** Settings of `ImageDistribution`. */
export interface ImageDistributionProps {
  readonly groups: readonly DeclaredPoolGroup[];
  /** All reachable servers, in their declared order. */
  readonly servers: readonly ImageServer[];
  readonly archives: Pick<ImageArchives, 'of' | 'reservePath'>;
  readonly print: (line: string) => void;
}

/**
 * Gives each server the build of an image that its peers have. Asks this computer's engine or bundle only
 * for an image that no server can provide. Never changes the image of a running service.
 *
 * An archive passes through this computer, because servers have no SSH keys for each other.
 */
export class ImageDistribution {
  private readonly candidates = new Map<string, Promise<readonly PeerImage[]>>();
  private readonly downloads = new Map<string, Promise<ImageArchive | undefined>>();

  public constructor(private readonly props: ImageDistributionProps) {}

  /**
   * Puts `images` on a server. Resolves to a warning for each that stays different from its peers'.
   * @throws AgentError if one is not available, or only as another build, or would switch the hosts' source
   */
  public async provide(
    server: ImageServer,
    images: readonly TransferredImage[],
  ): Promise<readonly Verdict[]> {
    const { architecture } = server;
    if (architecture === undefined) throw new AgentError('the Docker engine does not answer');
    const warnings: Verdict[] = [];
    const local: TransferredImage[] = [];
    for (const image of images) {
      const candidates = await getOrCreate(this.candidates, image.name, () => this.findCandidates(image));
      const fitting = candidates.filter((found) => found.architecture === architecture);
      const builds = rankBuilds(fitting, this.listCluster(server, image.name));
      const used = await this.keepUsed(server, image);
      const [best] = builds;
      if (used === undefined) {
        if (!(await this.copy(server, image, builds))) local.push(image);
      } else if (best !== undefined && best[0].layers !== used.layers) {
        const text = `runs another build of ${image.name} than ${listLogins(best)}`;
        warnings.push(warning(text, adviseNewName(image)));
      }
    }
    for (const batch of splitIntoArchives(local))
      await server.load(await this.props.archives.of(batch, architecture));
    return warnings;
  }

  /** Finds what the servers have of `image`. @throws AgentError if a default would switch their source */
  private async findCandidates({
    name,
    order,
    keepsSource,
  }: TransferredImage): Promise<readonly PeerImage[]> {
    const { servers, groups } = this.props;
    if (order !== undefined && keepsSource === true) {
      const containers = groups
        .flatMap(({ hosts }) => hosts.flatMap(({ services }) => services))
        .filter((service) => service.image.name === name);
      const replaced = servers
        .flatMap((server) =>
          containers.flatMap(({ container }) => findImages([server], server.installed.get(container) ?? '')),
        )
        .filter((each) => each.name !== name);
      const running = await readSources(servers.flatMap((server) => selectRunning(replaced, server)));
      assertNoDebianBuild(order.kind, running);
    }
    return findImages(servers, name);
  }

  /** Lists the addresses of the groups that run the image `name` on `server`. */
  private listCluster({ address }: ImageServer, name: string): readonly string[] {
    return this.props.groups
      .filter((group) => imagesAt([group], address).includes(name))
      .flatMap(({ hosts }) => hosts.map((host) => host.address));
  }

  /** Resolves to the build that services on `server` use, and makes sure that they restart with it. */
  private async keepUsed(server: ImageServer, { name }: TransferredImage): Promise<PeerImage | undefined> {
    const own = findImages([server], name);
    const tagged = own.find(({ place }) => place === 'tag');
    const running = own.find(({ place }) => place === 'container');
    if (tagged !== undefined && server.shared.includes(name)) return tagged;
    if (running !== undefined && running.layers !== tagged?.layers) {
      this.props.print(`${server.login}: tagging the image that its services run as ${name} again`);
      await server.tag(running);
    }
    return running;
  }

  /** Puts the best available build on `server`. Resolves to false if there is none. */
  private async copy(
    server: ImageServer,
    image: TransferredImage,
    builds: readonly Build[],
  ): Promise<boolean> {
    const tagged = findImages([server], image.name).find(({ place }) => place === 'tag');
    for (const build of builds) {
      const [{ name, architecture, layers }] = build;
      if (layers === tagged?.layers) return true;
      const key = [name, architecture, layers].join(' ');
      const archive = await getOrCreate(this.downloads, key, () => this.download(image, build));
      if (archive === undefined) continue;
      if (tagged !== undefined) this.props.print(`${server.login}: replacing its own build of ${name}`);
      await server.load(archive);
      return true;
    }
    return false;
  }

  /** Resolves to undefined for a build that exists only in unreadable archives. */
  private async download(image: TransferredImage, build: Build): Promise<ImageArchive | undefined> {
    const { archives, print } = this.props;
    const [{ name, architecture, layers }] = build;
    const path = archives.reservePath();
    const inEngines = build.filter(({ place }) => place !== 'archive');
    const peers = new Map(inEngines.map((each) => [each.server, each]));
    for (const each of [...peers.values(), ...build.filter(({ place }) => place === 'archive')]) {
      const origin = `${each.place === 'archive' ? 'the archive on ' : ''}${each.server.login}`;
      print(`copying ${name} from ${origin}`);
      try {
        // Only a tagged image is saved with its name.
        if (each.place === 'container' && !each.server.shared.includes(name)) await each.server.tag(each);
        await each.server.download(each, path);
        await verifySavedImage(path, name, layers);
        return { path, names: { [name]: withTag(name) } };
      } catch (error) {
        print(`cannot copy ${name} from ${origin}: ${problemOf(error)}`);
      }
    }
    if (inEngines.length === 0) return undefined;
    try {
      const archive = await archives.of([image], architecture);
      await verifySavedImage(archive.path, archive.names[name] ?? name, layers);
      return archive;
    } catch (error) {
      throw new AgentError(
        `${name} cannot be copied from ${listLogins(build)}, or from this computer (${problemOf(error)}): ` +
          `try again, or ${adviseNewName(image)}`,
      );
    }
  }
}

/** Selects what the units of `server` run, or last ran. Anybody may have moved a tag since. */
function selectRunning(images: readonly PeerImage[], server: ImageServer): readonly PeerImage[] {
  const own = (['tag', 'archive', 'container'] as const).flatMap((place) =>
    images.filter((image) => image.server === server && image.place === place),
  );
  return [...new Map(own.map((image) => [image.name, image])).values()];
}

async function readSources(images: readonly PeerImage[]): Promise<readonly ImageSource[]> {
  const distinct = [...new Map(images.map((image) => [image.layers, image])).values()];
  const sources = await Promise.all(distinct.map((image) => image.server.readSource(image)));
  return sources.filter((source) => source !== undefined);
}

/**
 * Built images share an archive, so that their common layers go once. A user's image from a registry gets
 * its own, since a pull for a second archive could return another build.
 */
function splitIntoArchives(images: readonly TransferredImage[]): readonly (readonly TransferredImage[])[] {
  const pulled = images.filter(({ order, pulls }) => order === undefined && pulls);
  const built = images.filter((image) => !pulled.includes(image));
  return [built, ...pulled.map((image) => [image])].filter(({ length }) => length > 0);
}

function adviseNewName({ order }: TransferredImage): string {
  const change = order === undefined ? 'give the image a new tag' : 'set imageUpdates to a new value';
  return `${change}, which rolls out one build to all hosts`;
}

function getOrCreate<Value>(values: Map<string, Value>, key: string, create: () => Value): Value {
  const value = values.get(key) ?? create();
  values.set(key, value);
  return value;
}
