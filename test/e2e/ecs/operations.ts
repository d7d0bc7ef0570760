import { BROKERS } from '../support/prod-settings';
import { EcsProd, KillPoint } from './prod';
import { publishRelease } from './release';

/** Of which the page on upgrades takes another build. */
const RELEASE = 'rabbitmq:4.3.7';
const [, , LAST = ''] = BROKERS;

/** Sections of `docs/operations.md` that are followed together, and what they restart. */
export interface Operation {
  readonly tasks: readonly string[];
  readonly containers: readonly string[];
  readonly machines: readonly string[];
  /** Done by hand before. */
  readonly before?: (prod: EcsProd) => Promise<void>;
  /** Points at which a deploy is killed before it is made, for each deploy of the tasks. @default none is killed */
  readonly kills?: readonly (readonly KillPoint[])[];
}

/** As soon as a command with `part` in its name has run so often. */
function ran(part: string, times = 1): KillPoint['when'] {
  return ({ commands }) => commands.filter((name) => name.includes(part)).length >= times;
}

function deleteMachine({ instances }: EcsProd): Promise<void> {
  return instances.lose(LAST, 'kept');
}

export const OPERATIONS: readonly Operation[] = [
  { tasks: ['Before any change'], containers: [], machines: [] },
  {
    tasks: ['Change a setting', 'Upgrade', 'Change machines'],
    containers: BROKERS,
    machines: BROKERS,
    before: (prod) => publishRelease(prod, RELEASE),
    kills: [
      [
        { where: 'in a step', when: ran('rabbitmq-drain') },
        { where: 'between two steps', when: ran('rabbitmq-may-stop', 2) },
      ],
    ],
  },
  {
    tasks: ['Grow and shrink'],
    containers: [],
    machines: [],
    kills: [
      [{ where: 'while machines boot', when: ran('wait for the first boot') }],
      [
        { where: 'while nodes leave', when: ran('rabbitmq-leave') },
        {
          where: 'while machines are deleted, and Terraform writes its state',
          writing: true,
          when: ({ journal }) => journal.includes('delete alicloud_instance'),
        },
      ],
    ],
  },
  {
    tasks: ['Rotate a secret', 'Replace a machine'],
    containers: [LAST],
    machines: [LAST],
    before: deleteMachine,
  },
];
