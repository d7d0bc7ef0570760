import { assertOneOf } from '../config/values';
import { ErrorSubject } from './errors';

/** What a deploy does with something that holds messages, once its declaration has left the code. */
export type RemovalPolicy = 'retain' | 'delete';

/** Settings of everything that holds messages. */
export interface RemovalOptions {
  /**
   * With `delete`, removing the declaration deletes this with all that it holds.
   * Deploy the option first, and remove the declaration afterwards.
   * @default 'retain': it stays, and the deploy says so
   */
  readonly removalPolicy?: RemovalPolicy;
}

/**
 * Returns what a declaration tells the nodes of its removal. The default adds nothing.
 * @throws ValidationError for an unknown policy
 */
export function removalOf(
  subject: ErrorSubject,
  { removalPolicy = 'retain' }: RemovalOptions,
): { readonly removalPolicy?: 'delete' } {
  assertOneOf(subject, 'removalPolicy', removalPolicy, ['retain', 'delete']);
  return removalPolicy === 'delete' ? { removalPolicy } : {};
}
