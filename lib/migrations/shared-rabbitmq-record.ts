/**
 * Earlier releases kept the managed objects of all stacks that use RabbitMQ's management API in one global
 * parameter. A stack's own record takes precedence over its part of that one.
 */

/** Name of that parameter. */
export const SHARED_RECORD = 'cdktf_brokers_managed';

/** Returns the entries of each stack, by the id of the stack. */
export function parseSharedRecord(text = '{}'): Readonly<Record<string, unknown>> {
  return JSON.parse(text) as Record<string, unknown>;
}

/** Returns the shared record without the part of `owner`, or undefined if it has no such part. */
export function removeFromSharedRecord(text: string | undefined, owner: string): object | undefined {
  const { [owner]: own, ...rest } = parseSharedRecord(text);
  return own === undefined ? undefined : rest;
}
