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
  await (await load<{ provideTestImages(): Promise<void> }>('test-images')).provideTestImages();
}

/** Puts the image of another release series on the engine, and resolves to its name. */
export async function provideSeries(series: string, kind = 'rabbitmq'): Promise<string> {
  const images = await load<{ provideSeries(kind: string, series: string): Promise<string> }>('images');
  return images.provideSeries(kind, series);
}

/** Resolves to the name of an image of Debian's release `suite`. */
export async function provideBase(suite: string): Promise<string> {
  return (await load<{ provideBase(suite: string): Promise<string> }>('image-builder')).provideBase(suite);
}
