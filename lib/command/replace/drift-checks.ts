/** Decides what a command that runs Terraform does about drift. */
import { Difference, Drift } from '../../rollout/agent/health/drift-lines';
import { listDifferences } from '../../rollout/agent/health/drift-text';

/** The drift of a group, or of the declarations on a cluster that the stack does not run. */
export interface FoundDrift extends Drift {
  readonly name: string;
  /** Whether the command rolls it out, which applies its files and declarations again. */
  readonly isRolledOut: boolean;
  /** Whether that roll-out has failed before, or would start stopped hosts. */
  readonly isUnfinished: boolean;
  /** Why the drift may be incomplete. @default it is complete */
  readonly uncompared?: string | undefined;
}

/** Says what a command does about drift, apart from reverting it. */
export interface DriftScope {
  /** Whether a difference of `cluster` is part of what the user has asked to replace. @default none is */
  readonly isReplaced?: (cluster: string, difference: Difference) => boolean;
  /** Whether it gives `user` a new password, and so restores it. @default it restores no user */
  readonly isRestored?: (cluster: string, user: string) => boolean;
  /** Limits its roll-out to these users. @default it applies all declarations */
  readonly onlyUsers?: readonly string[] | undefined;
}

/**
 * Lists the differences that the command could revert, although the user has not asked for that. Wrong
 * members do not count, since no host may stop before they are right.
 */
export function listUnrelatedDrift(found: readonly FoundDrift[], scope: DriftScope): readonly string[] {
  return listSelected(found, (group, each) => each.kind !== 'members' && isReverted(group, each, scope));
}

/** Says which drift the command reverts, and which it leaves. */
export function describeDrift(found: readonly FoundDrift[], scope: DriftScope): readonly string[] {
  const reverted = listSelected(found, (group, each) => isReverted(group, each, scope));
  const left = found.flatMap((group) =>
    indent(group.name, {
      kept: group.kept,
      locked: group.locked.filter(({ user }) => scope.isRestored?.(group.name, user) !== true),
      revertible: group.revertible.filter((each) => isOutOfScope(group, each, scope)),
    }),
  );
  const rolledOut = found.filter(({ isRolledOut }) => isRolledOut);
  return [
    ...(reverted.length > 0 ? ['This drift is reverted, as far as a deploy does that:', ...reverted] : []),
    ...(left.length > 0 ? ['This drift is left as it is:', ...left] : []),
    ...rolledOut.flatMap(({ name, uncompared }) =>
      uncompared === undefined
        ? []
        : `Warning: this may revert manual changes of ${name}, which could not be compared: ${uncompared}`,
    ),
    ...rolledOut
      .filter(({ isUnfinished }) => isUnfinished)
      .map(({ name }) => `This also starts any stopped hosts of ${name}, and finishes a failed roll-out.`),
  ];
}

function isOutOfScope({ isRolledOut }: FoundDrift, { kind }: Difference, { onlyUsers }: DriftScope): boolean {
  return !isRolledOut || (onlyUsers !== undefined && kind !== 'host');
}

function isReverted(group: FoundDrift, difference: Difference, scope: DriftScope): boolean {
  return !isOutOfScope(group, difference, scope) && scope.isReplaced?.(group.name, difference) !== true;
}

function listSelected(
  found: readonly FoundDrift[],
  isSelected: (group: FoundDrift, difference: Difference) => boolean,
): readonly string[] {
  return found.flatMap((group) =>
    indent(group.name, { revertible: group.revertible.filter((each) => isSelected(group, each)) }),
  );
}

function indent(name: string, drift: Partial<Drift>): readonly string[] {
  return [...new Set(listDifferences(drift))].map((text) => `  ${name}: ${text.replaceAll('\n', '\n  ')}`);
}
