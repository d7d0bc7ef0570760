import { AgentError } from '../../rollout/agent/agent-error';
import { Drift, parseDrift } from '../../rollout/agent/health/drift-lines';
import { listDifferences } from '../../rollout/agent/health/drift-text';
import { RollOutIo } from '../../rollout/rules/control';
import { DefinitionsDocument } from '../config/definitions';
import { listDeclarationCalls, loginCall } from './calls';
import { assertRedeclarable } from './default-type';
import { findDrift } from './drift';
import { findName } from './entries';
import { ManagedObjects } from './managed-objects';
import { ApiCaller, send, UnreachableApiError } from './management-api';
import { applyOnlyUsers, OnlyUsers } from './only-users';
import { listPolicies } from './policy-fields';
import { planPolicies } from './policy-plan';
import { parseOtherStacks } from './records';
import { ManagementRequest, toDriftSource } from './request';
import { applySafePolicies } from './safe-policies';
import { recordSecretTimes } from './secret-times-record';
import { fillInSecrets, maskSecrets } from './secrets';
import { assertNoOmissions } from './unset-options';
import { closeConnections, groupByUser } from './user-access';
import { planUsers } from './user-plan';

/** The next node is tried if a login gets no response within this time. */
const LOGIN_SECONDS = 10;
/** Time for any other request. An import of thousands of users is one request. */
const CALL_SECONDS = 300;
const RETRY_MILLISECONDS = 1000;

/**
 * Declares everything at the first URL that answers. Begins again at the next URL when a node fails.
 * @param only limits that to some users
 * @throws AgentError if the broker rejects a request, or when no URL answers in time. The message has no
 *   secret.
 */
export async function declare(request: ManagementRequest, io: RollOutIo, only?: OnlyUsers): Promise<void> {
  const document = fillInSecrets(request);
  const isEmpty = listDeclarationCalls(document).length === 0;
  if (isEmpty && request.owner === undefined) return;
  try {
    const timeoutSeconds = isEmpty ? 0 : request.timeoutSeconds;
    const work = async (ask: ApiCaller): Promise<readonly string[]> => {
      await recordSecretTimes(request, ask);
      return only === undefined
        ? sendAll(request, document, ask, io)
        : applyOnlyUsers(document, only, ask, await readManaged(request, document, ask));
    };
    const { url, result: lines } = await sendSomewhere({ ...request, timeoutSeconds }, work, io);
    for (const line of [...lines, `declared at ${url}`]) io.print(`${request.name}: ${line}`);
  } catch (error) {
    if (isEmpty && error instanceof UnreachableApiError) {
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

/**
 * Describes how the brokers differ from the declarations. Tries each URL once.
 * @throws AgentError as `declare` does
 */
export async function compare(request: ManagementRequest, io: RollOutIo): Promise<Drift> {
  const work = async (ask: ApiCaller): Promise<Drift> => {
    const document = fillInSecrets(request);
    const managed = await readManaged(request, document, ask);
    const { applied, kept } = await planPolicies(document, ask, managed);
    const users = await planUsers(applied, ask, managed);
    const lines = [...(await findDrift(users.applied, ask)), ...((await managed?.findUndeclared()) ?? [])];
    return { ...parseDrift([...lines, ...users.lines], toDriftSource(request)), kept };
  };
  try {
    return (await sendSomewhere({ ...request, timeoutSeconds: 0 }, work, io)).result;
  } catch (error) {
    throw error instanceof AgentError ? new AgentError(maskSecrets(error.message, request)) : error;
  }
}

/** Returns the URL that took all calls of `work`, and its result. */
async function sendSomewhere<Result>(
  request: ManagementRequest,
  work: (ask: ApiCaller) => Promise<Result>,
  io: RollOutIo,
): Promise<{ readonly url: string; readonly result: Result }> {
  const { urls, user, timeoutSeconds } = request;
  const deadline = io.now() + timeoutSeconds * 1000;
  for (;;) {
    const reasons: string[] = [];
    for (const url of urls) {
      try {
        await send(request, url, loginCall(user), LOGIN_SECONDS);
        return { url, result: await work((call) => send(request, url, call, CALL_SECONDS)) };
      } catch (error) {
        if (!(error instanceof UnreachableApiError)) throw error;
        reasons.push(error.message);
      }
    }
    if (io.now() >= deadline) {
      throw new UnreachableApiError(
        `no management API answered${timeoutSeconds > 0 ? ` in ${timeoutSeconds} s` : ''} (${reasons.join('; ')}): check that this computer can reach one`,
      );
    }
    await io.pause(RETRY_MILLISECONDS);
  }
}

async function readManaged(
  { owner, recordKey = '', user, stack = '(unknown)', otherStacks }: ManagementRequest,
  document: DefinitionsDocument,
  ask: ApiCaller,
): Promise<ManagedObjects | undefined> {
  if (owner === undefined) return undefined;
  return ManagedObjects.of(
    ask,
    { owner, recordKey, stack, user, planned: parseOtherStacks(otherStacks) },
    document,
  );
}

/** Declares, then removes what was removed from the code. Returns lines to print. */
async function sendAll(
  request: ManagementRequest,
  document: DefinitionsDocument,
  ask: ApiCaller,
  io: RollOutIo,
): Promise<readonly string[]> {
  const managed = await readManaged(request, document, ask);
  const { applied, kept, deployed } = await planPolicies(document, ask, managed);
  await assertNoOmissions(applied, ask, managed?.removedEntries);
  await assertRedeclarable(document, ask);
  // New policies are recorded first, or a failed deploy would make them look deleted by hand.
  await managed?.policies.write(deployed);
  const users = await planUsers(applied, ask, managed);
  const declared = [...groupByUser(document).values()];
  if (declared.length > 0) await managed?.users.markChanging(declared, users.renewed, users.locked);
  await managed?.open(io);
  const source = toDriftSource(request);
  const warnings = [
    ...((await managed?.findOverwritten(users.applied)) ?? []),
    ...listDifferences({ ...parseDrift(users.lines, source), kept }),
  ];
  // A new `max-length` would drop a backlog before the generated policies follow it.
  if (managed !== undefined) await applySafePolicies(applied, ask);
  // A removed limit would still reject the new queues.
  await managed?.revoke(
    managed.removedEntries.filter((entry) => findName(entry, 'component') === 'vhost-limits'),
  );
  for (const call of listDeclarationCalls(users.applied)) await ask(call);
  for (const name of users.renewed) await closeConnections(ask, name);
  const lifted = (await managed?.revoke(users.lifted)) ?? [];
  if (declared.length > 0) await managed?.users.markApplied(declared, users.locked);
  else await managed?.users.remove();
  await managed?.policies.write(listPolicies(document));
  if (managed === undefined) {
    return [
      "queues keep RabbitMQ's defaults, which drop messages, and objects that are removed from the code are not " +
        'deleted: give management.user the tag policymaker, or administrator from RabbitMQ 4.3.8',
    ];
  }
  const removed = await managed.close();
  return [...warnings, ...lifted, ...removed, ...(await applySafePolicies(applied, ask))];
}
