/** Collects what `versions` reports about containers. */
import { ImageSource } from '../../core/model/hosts/image-source';
import { AgentError, problemOf } from '../agent/agent-error';
import { Engine } from '../agent/engine/engine';
import { ImageFacts, inspectImage } from '../agent/engine/image-facts';
import { InstalledSoftware, ProbedContainer, runProbe } from '../agent/engine/software-probe';
import { inspectSource } from '../agent/engine/source-inspection';
import { VersionsOperation } from './operation';
import { ReachedGroup } from './reached-group';

/** The image of a service. */
export interface ServiceImage extends Pick<ImageFacts, 'id' | 'architecture'> {
  /** The name that the container was started with, or all tags if it was started by id. */
  readonly names: readonly string[];
  readonly source: ImageSource | 'other';
}

/** What one service of a host runs. */
export interface ServiceVersions extends Partial<InstalledSoftware> {
  readonly host: string;
  readonly service: string;
  readonly image?: ServiceImage;
  /** Set if it does not run. The entry then describes the image that it starts with. */
  readonly isStopped?: true;
  /** Why the entry is incomplete. @default it is complete */
  readonly problem?: string;
}

/** What the services of a group run. */
export interface GroupVersions {
  readonly name: string;
  readonly services: readonly ServiceVersions[];
  /** Why no host could be asked. @default each service has its own entry */
  readonly problem?: string;
}

/** A service to ask. */
export type ProbedService = ProbedContainer & Pick<ServiceVersions, 'host' | 'service'>;

/** Lists all services of a group in the declared order, including those of unreachable hosts. */
export async function listGroupVersions(
  { declared, hosts, services }: ReachedGroup,
  operation: VersionsOperation,
): Promise<GroupVersions> {
  const probed = services.map(({ host, service: { name, engine, container, declared: own } }) => ({
    host,
    service: name,
    engine,
    container,
    components: own.software.components ?? [],
  }));
  const all = [
    ...hosts.gone.map(({ host, service, problem = 'is unreachable' }) => ({ host, service, problem })),
    ...(await listVersions(probed, operation)),
  ];
  const ordered = declared.hosts.flatMap(({ name }) => all.filter(({ host }) => host === name));
  return { name: declared.name, services: ordered };
}

/** Asks each container. A failure of one does not affect the others. */
export function listVersions(
  services: readonly ProbedService[],
  { listsJars }: VersionsOperation,
): Promise<readonly ServiceVersions[]> {
  // On ECS each command counts against a quota, so the services of a host share what is known of an image.
  const images = new Map<string, Promise<ServiceImage>>();
  return Promise.all(
    services.map(async (probed) => {
      const { host, service, engine, container } = probed;
      let known: ServiceVersions = { host, service };
      try {
        const found = await engine.findImage(container);
        if (found === undefined) throw new AgentError(`there is no container ${container}: deploy`);
        const { reference, id = reference, isRunning } = found;
        const key = [host, reference, id].join(' ');
        const image = images.get(key) ?? describeImage(engine, reference, id);
        images.set(key, image);
        // A running container can still be asked after its image was removed.
        const described = await image.then(
          (value) => ({ image: value }),
          (error: unknown) => ({ problem: problemOf(error) }),
        );
        known = { ...known, ...(!isRunning && { isStopped: true }), ...described };
        return { ...known, ...(await runProbe(probed, id, isRunning, listsJars)) };
      } catch (error) {
        return { problem: problemOf(error), ...known };
      }
    }),
  );
}

async function describeImage(engine: Engine, reference: string, image: string): Promise<ServiceImage> {
  const { id, architecture, tags } = await inspectImage(engine, image);
  const source = (await inspectSource(engine, id)) ?? 'other';
  return { names: reference === id ? tags : [reference], id, architecture, source };
}
