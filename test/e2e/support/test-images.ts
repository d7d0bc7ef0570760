import { load } from '../../../scripts/load';
import { EngineImages, engineImages } from '../../../scripts/engine-images';

/**
 * Names the images for tests that boot many brokers. The broker's is built from `frugal-broker-image` in
 * the runs of CI. Scenarios and the checker's figures get the image that users run.
 */
export function frugalImages(): EngineImages {
  const images = engineImages();
  return { ...images, rabbitmq: process.env['BROKERS_FRUGAL_IMAGE'] ?? images.rabbitmq };
}

/** Builds the tests' own images. Set-up has done so before `npm test`; a test that is run by hand may be the first to need them. */
export async function provideImages(): Promise<void> {
  const { source } = engineImages();
  const { provideTestImages } = await load<{
    provideTestImages: (options: { registry: boolean }) => Promise<void>;
  }>('test-images');
  await provideTestImages({ registry: source === 'registry' });
}

/** Puts the image of an older series of RabbitMQ on the engine, where set-up has not done so before; returns its name. */
export async function provideSeries(series: string): Promise<string> {
  const found = engineImages();
  const images = await load<{
    provideSeries: (series: string, images: { source: string }) => Promise<string>;
  }>('images');
  return images.provideSeries(series, found);
}

/** Builds the image of an older series of Kafka, such as 4.3, which set-up leaves out. Resolves to its name. */
export async function provideKafkaSeries(series: string): Promise<string> {
  const { provideRecipeImage } = await load<{
    provideRecipeImage: (product: string, options: { registry: boolean; series: string }) => Promise<string>;
  }>('recipe-images');
  return provideRecipeImage('kafka', { registry: engineImages().source === 'registry', series });
}
