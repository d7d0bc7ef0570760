import { load } from '../../../scripts/load';

interface SimulatorImages {
  provideSimulatorImages(): Promise<void>;
  provideOtherSystem(image: string): Promise<void>;
}

/** Puts the images of machines and their registry on the engine, where set-up has not done so before. */
export async function provideSimulatorImages(): Promise<void> {
  await (await load<SimulatorImages>('simulator-images')).provideSimulatorImages();
}

const systems = new Map<string, Promise<void>>();

/** Builds the machine of a `MachineImage` at its first use. Machines that start together share the build. */
export function provideSystem(image: string): Promise<void> {
  const provided =
    systems.get(image) ??
    load<SimulatorImages>('simulator-images').then((each) => each.provideOtherSystem(image));
  systems.set(image, provided);
  return provided;
}
