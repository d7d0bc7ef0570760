/** Keys in the `input` of the `terraform_data` that tell of a stack's first deploy. */

/** How many machines of a platform existed when its marker was created. */
export const FOUND_MACHINES = 'foundMachines';
/** All hosts of a group have served once. */
export const HAS_SERVED = 'hasServed';
