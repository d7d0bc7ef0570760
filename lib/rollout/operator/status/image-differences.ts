/** Finds the hosts of a group that should run the same image, but do not. */
import { AgentError } from '../../agent/agent-error';
import { Engine } from '../../agent/engine/engine';
import { ImageFacts, inspectImage } from '../../agent/engine/image-facts';
import { ImageDifference } from '../../agent/health/group-status';
import { HostStatus } from '../../agent/health/host-status';
import { ReachedGroup } from '../reached-group';

/** The image of one container. */
export interface RunningImage {
  readonly host: string;
  readonly kind: string;
  /** The version that the code asks for. */
  readonly version: string;
  readonly id: string;
  /** The name or id that the container was created with. */
  readonly reference: string;
  readonly engine: Engine;
}

/** Lists the images that `statuses` name. */
export function listRunningImages(
  { services }: ReachedGroup,
  statuses: readonly HostStatus[],
): readonly RunningImage[] {
  return services.flatMap(({ host, service: { name, engine, declared } }) => {
    const image = statuses.find((each) => each.host === host && each.service === name)?.image;
    const { kind, version } = declared.software;
    return image === undefined ? [] : { host, kind, version, engine, ...image };
  });
}

/**
 * Compares the layers of images for the same software and CPU, since the id of an image depends on Docker's
 * image store. Asks no host while the ids are equal.
 */
export async function findImageDifferences(
  images: readonly RunningImage[],
): Promise<readonly ImageDifference[]> {
  const differences = groupBy(images, ({ kind, version }) => `${kind} ${version}`).map(async (alike) => {
    const byId = groupBy(alike, ({ id }) => id);
    if (byId.length === 1) return [];
    const inspected = (await Promise.all(byId.map(addFacts))).flat();
    return groupBy(inspected, ({ architecture }) => architecture).flatMap(compareLayers);
  });
  return (await Promise.all(differences)).flat();
}

type NonEmpty<Item> = readonly [Item, ...Item[]];

/** Asks one host about an image that all of `users` run. Leaves it out if that host does not answer. */
async function addFacts(users: NonEmpty<RunningImage>): Promise<readonly (RunningImage & ImageFacts)[]> {
  try {
    const facts = await inspectImage(users[0].engine, users[0].id);
    return users.map((each) => ({ ...facts, ...each }));
  } catch (error) {
    if (error instanceof AgentError) return [];
    throw error;
  }
}

function compareLayers(alike: NonEmpty<RunningImage & ImageFacts>): readonly ImageDifference[] {
  const [{ kind, reference }] = alike;
  const images = groupBy(alike, ({ layers }) => layers.join()).map((users) => ({
    id: users[0].id,
    hosts: [...new Set(users.map(({ host }) => host))],
  }));
  const hasSameName = alike.every((each) => each.reference === reference);
  return images.length === 1 ? [] : [{ kind, hasSameName, images }];
}

function groupBy<Item>(items: readonly Item[], getKey: (item: Item) => string): readonly NonEmpty<Item>[] {
  const groups = new Map<string, NonEmpty<Item>>();
  for (const item of items) {
    const earlier = groups.get(getKey(item));
    groups.set(getKey(item), earlier === undefined ? [item] : [...earlier, item]);
  }
  return [...groups.values()];
}
