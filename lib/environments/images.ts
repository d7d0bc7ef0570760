import { IImageSource, ImageName, Images } from '../core/images';
import { clustersOf } from './cluster-settings';
import { pushedImages } from './image-names';
import { kindOf, seriesOf } from './settings';
import { EnvironmentSettings } from './settings-schema';

/**
 * Returns the option `images` for the platform of an environment: what its machines pull from its `registry`.
 * Returns no option without one, so that the images come through a bucket.
 */
export function environmentImages(settings: EnvironmentSettings): { readonly images?: IImageSource } {
  const { registry } = settings;
  if (registry === undefined) return {};
  const nameOf = (kind: keyof typeof settings.images, series?: string): string =>
    `${registry}/${settings.images[kind] ?? pushedImages(series)[kind]}`;
  const clusters =
    settings.clusters === undefined ? [settings] : clustersOf(settings).map((each) => each.settings);
  const rabbitmq: Record<string, string> = {};
  const names: Record<string, ImageName> = { proxy: nameOf('proxy') };
  for (const cluster of clusters) {
    const kind = kindOf(cluster.architecture);
    if (kind === 'rabbitmq') rabbitmq[seriesOf(cluster)] = nameOf(kind, seriesOf(cluster));
    names[kind] = kind === 'rabbitmq' ? rabbitmq : nameOf(kind);
  }
  return { images: Images.fromRegistry(names) };
}
