import { BACKUP_SOFTWARE } from '../backup/sidecars';
import { IImageSource, ImageName, Images } from '../core/images';
import { EXPORTER } from '../core/watching/exporters';
import { MONITORING } from '../monitoring/product';
import { clustersOf } from './cluster-settings';
import { pushedImages, SeriesImages } from '../products/image-names';
import { productOf } from '../products/adapters';
import { EnvironmentSettings } from './settings-schema';

/**
 * Returns the platform's option `images`, with the images that machines pull from the environment's
 * `registry`. Without a registry it returns no option, and the images are transferred through a bucket.
 */
export function environmentImages(settings: EnvironmentSettings): { readonly images?: IImageSource } {
  const { registry } = settings;
  if (registry === undefined) return {};
  const nameOf = (kind: keyof SeriesImages, series?: string): string =>
    `${registry}/${settings.images[kind] ?? pushedImages(series)[kind]}`;
  const clusters =
    settings.clusters === undefined ? [settings] : clustersOf(settings).map((each) => each.settings);
  const bySeries: Record<string, Record<string, string>> = {};
  const names: Record<string, ImageName> = { proxy: nameOf('proxy') };
  if (settings.monitoring !== undefined) {
    names['exporter'] = `${registry}/${settings.images.exporter ?? `exporter:${EXPORTER.version}`}`;
    names['monitoring'] =
      `${registry}/${settings.images.monitoring ?? `monitoring:${MONITORING.defaultVersion.line}`}`;
  }
  if (settings.backup !== undefined)
    names['backup'] = `${registry}/${settings.images.backup ?? `backup:${BACKUP_SOFTWARE.version}`}`;
  for (const cluster of clusters) {
    const product = productOf(cluster.architecture);
    const { kind } = product;
    const series = product.imageSeries?.(cluster);
    if (series !== undefined) bySeries[kind] = { ...bySeries[kind], [series]: nameOf(kind, series) };
    names[kind] = bySeries[kind] ?? nameOf(kind);
  }
  return { images: Images.fromRegistry(names) };
}
