/** What a plan finds on the hosts of a group, and the script that collects it in a container. */
import { omitUndefined } from '../../core/model/options/options';
import { feed } from '../agent/engine/engine';
import { findDiffering, findDifferingScripts, listValues, sumOfScripts } from '../agent/files/checksums';
import { fileCopies } from '../agent/files/declared-copies';
import { GuardProblem } from '../agent/health/guard-problem';
import { DeclaredGroup, DeclaredService } from '../agent/request';
import { cutsOffPlainClients } from '../agent/service/plain-clients';
import { DataState } from '../rules/control';

export const INSPECT_SCRIPT = 'rollout-inspect';
/** How long a plan waits for one host. */
export const HOST_SECONDS = 25;
const DRIFT_SECONDS = 18;
const STATES = ['running', 'starting', 'stopped', 'missing'] as const;

/** One service, as a plan has found it. */
export interface ServiceFacts {
  readonly declared: DeclaredService;
  readonly state: (typeof STATES)[number];
  /** Whether a roll-out has delivered files or drained it, and then ended. @default false */
  readonly isUnapplied?: boolean;
  /** Paths of the delivered files that are not as declared, and `ALL_SCRIPTS`. @default none */
  readonly differing?: readonly string[];
  /** Paths of the installed files that are not as delivered. @default none */
  readonly edited?: readonly string[];
  /** How the server differs from its declarations. @default they were not compared */
  readonly drift?: readonly string[];
  /** `USER CHANGE` for each user that the scripts of 0.7.0 report as locked out. @default none */
  readonly earlierLocks?: readonly string[];
  /** Whether the deploy would close its plain ports, although the code does not say so. @default false */
  readonly cutsOffPlainClients?: boolean;
  /** @default it has no data, or that was not read */
  readonly data?: DataState;
}

/** One host, as a plan has found it. */
export interface HostFacts {
  readonly name: string;
  /** Is empty if the host could not be asked. */
  readonly services: readonly ServiceFacts[];
  /** Why the host could not be asked, if a deploy does not fix that. */
  readonly unreachable?: string;
  /** The state of a cloud machine that a deploy creates or starts. @default it runs */
  readonly machine?: 'missing' | 'stopped';
  /** Paths of the machine's own files, such as units, that are not as declared. @default none */
  readonly differing?: readonly string[];
  /** Whether the last roll-out of the group has not finished. @default false */
  readonly isUnfinished?: boolean;
  /** Whether a step for all machines of a pool has not finished. @default false */
  readonly isPoolUnfinished?: boolean;
  /** @default its machine has the declared firewall rules */
  readonly guard?: GuardProblem;
}

/** Returns the arguments and the standard input of `INSPECT_SCRIPT` for a service. */
export function describeInspection(
  { driftCommand, commandService }: DeclaredGroup,
  service: DeclaredService,
  comparesDeclarations: boolean,
): { readonly args: readonly string[]; readonly input: string } {
  if (!comparesDeclarations || driftCommand === undefined || service.name !== commandService)
    return { args: [], input: '' };
  const { wrapper = [], input = '' } = service.otherStacks ?? {};
  const args = [
    sumOfScripts(service),
    ...feed(input, ['timeout', String(DRIFT_SECONDS), ...wrapper, ...driftCommand]),
  ];
  return { args, input };
}

/** Reads the output of `INSPECT_SCRIPT`. Output without a state is that of a container that has ended. */
export function parseService(declared: DeclaredService, output: string): ServiceFacts {
  const state = STATES.find((each) => each === listValues(output, 'state').at(-1)) ?? 'stopped';
  if (state !== 'running') return { declared, state };
  const lines = output.split('\n');
  const present = listValues(output, 'sum').map((line) => line.slice(line.indexOf(' ') + 1));
  return {
    declared,
    state,
    isUnapplied: lines.includes('unapplied'),
    differing: [...findDiffering(fileCopies(declared), output), ...findDifferingScripts(declared, output)],
    edited: listValues(output, 'edited'),
    ...(cutsOffPlainClients(declared, present) && { cutsOffPlainClients: true }),
    ...(output.includes('\nearlier-lock ') && { earlierLocks: listValues(output, 'earlier-lock') }),
    ...omitUndefined({ drift: lines.includes('compared') ? listValues(output, 'drift') : undefined }),
  };
}
