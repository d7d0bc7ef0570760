import { load } from '../../../scripts/load';

interface SimulatorImages {
  provideSimulatorImages(): Promise<void>;
  provideOtherSystem(image: string): Promise<void>;
}

/** Provides the machine and registry images on the engine, unless setup already has. */
export async function provideSimulatorImages(): Promise<void> {
  await (await load<SimulatorImages>('simulator-images')).provideSimulatorImages();
}

const systems = new Map<string, Promise<void>>();

/** Builds the image for a `MachineImage` on first use. Machines that start together share the build. */
export function provideSystem(image: string): Promise<void> {
  return systems.getOrInsertComputed(image, () =>
    load<SimulatorImages>('simulator-images').then((each) => each.provideOtherSystem(image)),
  );
}
