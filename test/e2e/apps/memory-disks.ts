import { Volume } from '@cdktf/provider-docker/lib/volume';
import { TerraformStack } from 'cdktf';

/** Turns every volume of `stack` into a tmpfs of this size, so that a test can fill it. */
export function useMemoryDisks(stack: TerraformStack, sizeMiB: number | undefined): void {
  if (sizeMiB === undefined) return;
  for (const volume of stack.node.findAll()) {
    if (volume instanceof Volume)
      volume.driverOpts = { type: 'tmpfs', device: 'tmpfs', o: `size=${sizeMiB}m` };
  }
}
