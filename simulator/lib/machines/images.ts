import { engineImages } from '../../../scripts/engine-images';
import { load } from '../../../scripts/load';

/** Puts the images of machines and their registry on the engine, where set-up has not done so before. */
export async function provideSimulatorImages(): Promise<void> {
  const { source } = engineImages();
  const images = await load<{
    provideSimulatorImages: (options: { registry: boolean }) => Promise<void>;
  }>('simulator-images');
  await images.provideSimulatorImages({ registry: source === 'registry' });
}

const systems = new Map<string, Promise<void>>();

/** Builds the machine of a `MachineImage` at its first use. Machines that start together share the build. */
export function provideSystem(image: string): Promise<void> {
  const provided = systems.get(image) ?? buildSystem(image);
  systems.set(image, provided);
  return provided;
}

async function buildSystem(image: string): Promise<void> {
  const { provideOtherSystem } = await load<{
    provideOtherSystem: (image: string, options: { registry: boolean }) => Promise<void>;
  }>('simulator-images');
  await provideOtherSystem(image, { registry: engineImages().source === 'registry' });
}
