import { must } from '../../../scripts/command';
import { EngineImages, engineImages } from '../../../scripts/engine-images';
import { load } from '../../../scripts/load';

/**
 * Returns the images for tests that boot many brokers. When the test setup has built a lighter broker image
 * from `frugal-broker-image`, that one is used. Scenarios and the checker's published figures use the image
 * that users run.
 */
export function frugalImages(): EngineImages {
  const images = engineImages();
  return { ...images, rabbitmq: process.env['BROKERS_FRUGAL_IMAGE'] ?? images.rabbitmq };
}

/**
 * Builds the test images. The setup does this before `npm test`, but a test that is run by hand may be the
 * first to need them.
 */
export async function provideImages(): Promise<void> {
  await (await load<{ provideTestImages(): Promise<void> }>('test-images')).provideTestImages();
}

/** Builds a RabbitMQ image that has the Rust coreutils in place of GNU's, and resolves to its name. */
export async function provideRustCoreutilsBroker(): Promise<string> {
  const images = await load<{ provideRustCoreutilsBroker(): Promise<string> }>('test-images');
  return images.provideRustCoreutilsBroker();
}

/** Builds the image with a directory server, and resolves to its name. */
export async function provideLoginServer(): Promise<string> {
  return (await load<{ provideLoginServer(): Promise<string> }>('test-images')).provideLoginServer();
}

/** Makes the image of another release series available on the Docker engine, and resolves to its name. */
export async function provideSeries(series: string, kind = 'rabbitmq'): Promise<string> {
  const images = await load<{ provideSeries(kind: string, series: string): Promise<string> }>('images');
  return images.provideSeries(kind, series);
}

/** Resolves to the name of an image of Debian's release `suite`. */
export async function provideBase(suite: string): Promise<string> {
  return (await load<{ provideBase(suite: string): Promise<string> }>('image-builder')).provideBase(suite);
}

/** Removes the images whose names match `pattern`, in the syntax of `docker images`. */
export async function removeImages(pattern: string): Promise<void> {
  const names = await must('docker', 'images', '--format={{.Repository}}:{{.Tag}}', pattern);
  for (const name of names.split('\n').filter((each) => /:\w[\w.-]*$/.test(each)))
    await must('docker', 'rmi', name);
}
