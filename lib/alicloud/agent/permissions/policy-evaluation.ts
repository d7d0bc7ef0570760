/** Estimates what the policies of a caller allow. In doubt, they allow it. */
import { Statement } from './policy-document';
import { ON_ALL_RESOURCES } from './resource-actions';

/** A statement of a policy that somebody else may have written. */
export interface AttachedStatement extends Partial<Statement> {
  readonly NotAction?: Statement['Action'];
}

/**
 * Returns whether `statements` may allow `action`. Assumes that conditions are in the caller's favour.
 * @param resource the last part of an ARN, in which `*` stands for the parts that are not known
 */
export function mayAllow(statements: readonly AttachedStatement[], action: string, resource = '*'): boolean {
  const covers = (pattern: string): boolean =>
    ON_ALL_RESOURCES.includes(action)
      ? nameIn(pattern) === '*'
      : mayOverlap(nameIn(pattern), resource.toLowerCase());
  return (
    !denies(statements, action, resource) &&
    selectFor(statements, action).some(
      ({ Effect, Resource = '*' }) => Effect === 'Allow' && [Resource].flat().some(covers),
    )
  );
}

/** Returns whether a statement denies `action` without a condition, which no other policy can override. */
export function denies(statements: readonly AttachedStatement[], action: string, resource = '*'): boolean {
  const arn = `acs:${action.replace(/:.*/, '')}:*:*:${resource}`;
  return selectFor(statements, action).some(
    ({ Effect, Condition, Resource = [] }) =>
      Effect === 'Deny' && Condition === undefined && matches(Resource, arn),
  );
}

function selectFor(statements: readonly AttachedStatement[], action: string): readonly AttachedStatement[] {
  return statements.filter(({ Action = [], NotAction }) =>
    NotAction === undefined ? matches(Action, action) : !matches(NotAction, action),
  );
}

function matches(patterns: Statement['Action'], name: string): boolean {
  return [patterns].flat().some((pattern) => {
    const expression = pattern
      .replace(/[^\w*?]/g, '\\$&')
      .replaceAll('*', '.*')
      .replaceAll('?', '.');
    return new RegExp(`^${expression}$`, 'i').test(name);
  });
}

/** Returns an ARN without its service, region and account. */
function nameIn(arn: string): string {
  return arn.replace(/^(?:[^:]*:){1,4}/, '').toLowerCase();
}

/** Compares two patterns up to their first wildcards. */
function mayOverlap(one: string, other: string): boolean {
  const [first = '', second = ''] = [one, other].map((pattern) => pattern.replace(/[*?].*/, ''));
  return (
    one === other ||
    (second !== other && first.startsWith(second)) ||
    (first !== one && second.startsWith(first))
  );
}
