import { ErrorSubject, ValidationError } from '../core/model/errors';
import { assertInteger } from '../core/model/options/values';

/** A group of brokers that have the same messages. */
export interface BrokerGroup {
  /** e.g. `broker-a`. */
  readonly name: string;
  /** Indexes of the group's hosts. The first has the preferred master. */
  readonly hosts: readonly number[];
}

/** Each group is named by a letter. */
const MAX_GROUPS = 26;

/** Numbers that place the brokers. */
export interface PlacementOptions {
  readonly hosts: number;
  readonly groups: number;
  readonly copies: number;
}

/**
 * Places each group on adjacent hosts, starting one host further each time.
 * No host has two brokers of one group, and masters are spread. Adding a group moves no other group.
 * @throws ValidationError when there are fewer hosts than copies, or more groups than letters
 */
export function placeGroups(subject: ErrorSubject, options: PlacementOptions): readonly BrokerGroup[] {
  const { hosts, groups, copies } = options;
  assertInteger(subject, 'groups', groups, 1, MAX_GROUPS);
  if (!Number.isInteger(copies) || copies < 1 || copies > hosts) {
    throw new ValidationError(
      subject,
      `copies must be a whole number from 1 to ${hosts}, since no host may have two of one group, got ${copies}: ` +
        'use fewer copies or more hosts',
    );
  }
  return Array.from({ length: groups }, (_, group) => ({
    name: `broker-${String.fromCharCode('a'.charCodeAt(0) + group)}`,
    hosts: Array.from({ length: copies }, (__, copy) => (group + copy) % hosts),
  }));
}

/** Returns the number of broker groups of a cluster without the option `groups`. */
export function countDefaultGroups(hosts: number): number {
  return Math.min(2, hosts);
}

/**
 * Returns the number of brokers in a group without the option `copies`. With three, an elected master still
 * has a second replica while a host is down. Fixed masters come in pairs.
 */
export function countDefaultCopies(hosts: number, hasControllers: boolean): number {
  return Math.min(hasControllers ? 3 : 2, hosts);
}
