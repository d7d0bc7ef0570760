import { BROKERS } from '../support/prod-settings';
import { EcsProd, KillPoint } from './prod';
import { findPushedName, publishRelease } from './release';

/** The name under which the test publishes another build, to upgrade to. */
const RELEASE = 'rabbitmq:4.3.9';
const [, SECOND = '', LAST = ''] = BROKERS;

/** Sections of `docs/operations.md` that are followed together, and what they restart. */
export interface Operation {
  readonly tasks: readonly string[];
  readonly containers: readonly string[];
  readonly machines: readonly string[];
  /** Manual preparation that runs before the tasks. */
  readonly before?: (prod: EcsProd) => Promise<void>;
  /**
   * For each deploy of the tasks, the points at which attempts are killed before it runs to completion.
   * @default no deploy is killed
   */
  readonly kills?: readonly (readonly KillPoint[])[];
}

/** Matches as soon as commands with `part` in their name have run `times` times. */
function ran(part: string, times = 1): KillPoint['when'] {
  return ({ commands }) => commands.filter((name) => name.includes(part)).length >= times;
}

/** Pushes a new image and names it, as the section on upgrades says for your own images. */
function pushOwnImage(prod: EcsProd): Promise<void> {
  prod.change({ images: { rabbitmq: RELEASE } });
  return publishRelease(prod, RELEASE);
}

/** Returns to the package's image, and pushes it with the label that the manual uses. */
function pushUpdatedImage(prod: EcsProd): Promise<void> {
  prod.change({ images: {} });
  return publishRelease(prod, findPushedName({ imageUpdates: '2027-01', imageSource: 'debian' }));
}

export const OPERATIONS: readonly Operation[] = [
  { tasks: ['Before any change'], containers: [], machines: [] },
  {
    tasks: ['Change a setting', 'Upgrade', 'Change machines'],
    containers: BROKERS,
    machines: BROKERS,
    before: pushOwnImage,
    kills: [
      [
        { where: 'in a step', when: ran('rabbitmq-node drain') },
        { where: 'between two steps', when: ran('rabbitmq-node may-stop', 2) },
      ],
    ],
  },
  { tasks: ['Install a security fix'], containers: BROKERS, machines: [], before: pushUpdatedImage },
  {
    tasks: ['Grow and shrink'],
    containers: [],
    machines: [],
    kills: [
      [{ where: 'while machines boot', when: ran('wait for the first boot') }],
      [
        { where: 'while nodes leave', when: ran('rabbitmq-node leave') },
        {
          where: 'while machines are deleted, and Terraform writes its state',
          writing: true,
          when: ({ journal }) => journal.includes('delete alicloud_instance'),
        },
      ],
    ],
  },
  { tasks: ['Reboot a machine'], containers: [SECOND], machines: [SECOND] },
  { tasks: ['Replace a machine'], containers: [LAST], machines: [LAST] },
  // Stands alone, because the clients have the old password and could not reconnect.
  { tasks: ['Rotate a secret'], containers: [], machines: [] },
];
