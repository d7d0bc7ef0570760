import { ValidationError } from '../../core/model/errors';
import { isUnresolved } from '../../core/model/options/unresolved';
import { DefinitionsDocument } from '../config/definitions';
import { RabbitMqVersion } from '../versions/version';
import { MAX_COMPILED_CHARACTERS, MAX_PATTERN_BYTES } from './pattern';
import { operatorPolicies } from './policy-entries';

/**
 * Checks the finished patterns, whether they were declared, made from grants or imported.
 * @throws ValidationError for one that the broker would reject in the middle of a deploy
 */
export function assertPatternLengths(
  document: DefinitionsDocument,
  version: RabbitMqVersion,
  subjectOf: (kind: string, name: string) => string,
): void {
  const limit = version.limitsPatternLength ? MAX_PATTERN_BYTES : MAX_COMPILED_CHARACTERS;
  const check = (kind: string, name: string, what: string, pattern: string): void => {
    const bytes = Buffer.byteLength(pattern);
    if (bytes <= limit || isUnresolved(pattern)) return;
    throw new ValidationError(
      subjectOf(kind, name),
      `${what} must make a pattern of at most ${limit} bytes, got ${bytes}: give the names a common prefix, ` +
        "and write one regular expression for it, e.g. '^billing\\.'",
    );
  };
  for (const { user, vhost, ...patterns } of [
    ...document.permissions,
    ...(document.topic_permissions ?? []),
  ]) {
    for (const [kind, pattern] of Object.entries(patterns))
      check('user', user, `${kind} in vhost "${vhost}", with its grants,`, pattern);
  }
  for (const { name, pattern } of [...document.policies, ...operatorPolicies(document.parameters ?? [])])
    check('policy', name, 'pattern', pattern);
}
