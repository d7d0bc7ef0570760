/** Keys in the `input` of the `terraform_data` resources that record a stack's first deploy. */

/** How many machines of a platform existed when its marker was created. */
export const FOUND_MACHINES = 'foundMachines';
