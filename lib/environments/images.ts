import { IImageSource, Images } from '../core/images';
import { pushedImages } from './image-names';
import { seriesOf } from './settings';
import { EnvironmentSettings } from './settings-schema';

/** Returns the images that the machines of an environment pull from its `registry`. */
export function environmentImages(settings: EnvironmentSettings): IImageSource {
  const { registry, images } = settings;
  const names = Object.entries({ ...pushedImages(seriesOf(settings)), ...images });
  return Images.fromRegistry(Object.fromEntries(names.map(([kind, name]) => [kind, `${registry}/${name}`])));
}
