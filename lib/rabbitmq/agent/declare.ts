import { DefinitionsDocument } from '../config/definitions';
import { AgentError } from '../../rollout/agent/engine';
import { RollOutIo } from '../../rollout/rules/control';
import { declaringCalls, loginCall } from './calls';
import { assertRedeclarable } from './default-type';
import { ManagedObjects } from './managed-objects';
import { Ask, send, Unreachable } from './management-api';
import { assertNoOmissions } from './unset-options';
import { ManagementRequest } from './request';
import { fillInSecrets, maskSecrets } from './secrets';

/** The next node is tried if a login gets no response within this time. */
const LOGIN_SECONDS = 10;
/** Time for any other request. An import of thousands of users is one request. */
const CALL_SECONDS = 300;
const RETRY_MILLISECONDS = 1000;

/**
 * Declares everything at the first URL that answers. Begins again at the next URL when a node fails.
 * @throws AgentError if the broker rejects a request, or when no URL answers in time. The message has no
 *   secret.
 */
export async function declare(request: ManagementRequest, io: RollOutIo): Promise<void> {
  const document = fillInSecrets(request);
  const isEmpty = declaringCalls(document).length === 0;
  if (isEmpty && request.owner === undefined) return;
  try {
    const timeoutSeconds = isEmpty ? 0 : request.timeoutSeconds;
    io.print(
      `${request.name}: declared at ${await sendSomewhere({ ...request, timeoutSeconds }, document, io)}`,
    );
  } catch (error) {
    if (isEmpty && error instanceof Unreachable) {
      io.print(
        `${request.name}: nothing is declared, and nothing can be removed: ${maskSecrets(error.message, request)}`,
      );
      return;
    }
    throw error instanceof AgentError
      ? new AgentError(`${request.name}: ${maskSecrets(error.message, request)}`)
      : error;
  }
}

/** Returns the URL that took all calls. */
async function sendSomewhere(
  request: ManagementRequest,
  document: DefinitionsDocument,
  io: RollOutIo,
): Promise<string> {
  const { urls, user, timeoutSeconds } = request;
  const deadline = io.now() + timeoutSeconds * 1000;
  for (;;) {
    const reasons: string[] = [];
    for (const url of urls) {
      try {
        await send(request, url, loginCall(user), LOGIN_SECONDS);
        const lines = await sendAll(request, document, (call) => send(request, url, call, CALL_SECONDS));
        for (const line of lines) io.print(`${request.name}: ${line}`);
        return url;
      } catch (error) {
        if (!(error instanceof Unreachable)) throw error;
        reasons.push(error.message);
      }
    }
    if (io.now() >= deadline) {
      throw new Unreachable(
        `no management API answered in ${timeoutSeconds} s (${reasons.join('; ')}): check that this computer can reach one`,
      );
    }
    await io.pause(RETRY_MILLISECONDS);
  }
}

/** Declares, then removes what was removed from the code. Returns lines to print. */
async function sendAll(
  { owner, user }: ManagementRequest,
  document: DefinitionsDocument,
  ask: Ask,
): Promise<readonly string[]> {
  const managed = owner === undefined ? undefined : await ManagedObjects.of(ask, { owner, user }, document);
  await assertNoOmissions(document, ask, managed?.removed);
  await assertRedeclarable(document, ask);
  await managed?.open();
  for (const call of declaringCalls(document)) await ask(call);
  return (
    managed?.close() ?? [
      'objects that are removed from the code are not deleted: give management.user the tag policymaker',
    ]
  );
}
