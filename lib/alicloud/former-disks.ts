import { Construct } from 'constructs';
import { MOST_HOSTS } from '../core/model/addresses';
import { ErrorSubject, ValidationError } from '../core/model/errors';
import { ForgottenResource } from '../core/terraform/forgotten-resource';

/** Id of the construct of a host's data disk. */
export function dataDiskId(host: string): string {
  return `${host}-data`;
}

/** Most hosts of a group that names their addresses, as far as former ones are known. */
const MOST_ADDRESSED_HOSTS = 30;

/**
 * Names that the hosts of `group` have or may have had, by their numbers.
 * @param addressed whether it names the addresses of its hosts, and so may have more of them than its block
 */
export function possibleHosts(group: string, addressed: boolean): readonly string[] {
  const length = addressed ? MOST_ADDRESSED_HOSTS : MOST_HOSTS;
  return Array.from({ length }, (_, index) => `${group}-${index + 1}`);
}

/**
 * Has Terraform forget the data disks of hosts that a group has no more, so that the cloud keeps them with their data.
 * @param scope where the disks of the group are made
 * @param possible names that its hosts have or may have had
 * @param hosts names of those that the group has
 * @param deleted names of those whose disks go all the same
 */
export function keepFormerDisks(
  scope: Construct,
  possible: readonly string[],
  hosts: readonly string[],
  deleted: readonly string[],
): void {
  const former = possible.filter((host) => !hosts.includes(host) && !deleted.includes(host));
  for (const host of former) new ForgottenResource(scope, dataDiskId(host), 'alicloud_ecs_disk');
}

/**
 * Checks the names of hosts whose disks go with them.
 * @param present names of the hosts that there are
 * @param possible names that hosts have or may have had
 * @throws ValidationError for one that stays, and for one that there never was
 */
export function assertFormerHosts(
  subject: ErrorSubject,
  names: readonly string[],
  present: readonly string[],
  possible: readonly string[],
): void {
  for (const name of names) {
    if (present.includes(name)) {
      throw new ValidationError(
        subject,
        `deleteDisks is for hosts that leave, got ${name}, which stays: take it out`,
      );
    }
    if (!possible.includes(name)) {
      throw new ValidationError(
        subject,
        `deleteDisks must name hosts that a group has had, got ${name}: write e.g. ${possible.at(-1) ?? 'rabbitmq-5'}`,
      );
    }
  }
}
