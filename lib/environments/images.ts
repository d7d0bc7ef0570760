import { IImageSource, ImageName, Images } from '../core/images';
import { clustersOf } from './cluster-settings';
import { pushedImages } from './image-names';
import { kindOf, seriesOf } from './settings';
import { EnvironmentSettings } from './settings-schema';

/** Returns the images that the machines of an environment pull from its `registry`. */
export function environmentImages(settings: EnvironmentSettings): IImageSource {
  const nameOf = (kind: keyof typeof settings.images, series?: string): string =>
    `${settings.registry}/${settings.images[kind] ?? pushedImages(series)[kind]}`;
  const clusters =
    settings.clusters === undefined ? [settings] : clustersOf(settings).map((each) => each.settings);
  const rabbitmq: Record<string, string> = {};
  const names: Record<string, ImageName> = { proxy: nameOf('proxy') };
  for (const cluster of clusters) {
    const kind = kindOf(cluster.architecture);
    if (kind === 'rabbitmq') rabbitmq[seriesOf(cluster)] = nameOf(kind, seriesOf(cluster));
    names[kind] = kind === 'rabbitmq' ? rabbitmq : nameOf(kind);
  }
  return Images.fromRegistry(names);
}
