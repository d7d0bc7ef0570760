/** Keeps an older state of a stack from declaring an earlier password. See rabbitmq_secret_times.erl. */
import { parseSecretTimes } from '../../core/model/secrets/secret-times';
import { assertNoOlderTimes } from '../../rollout/agent/service/older-secrets';
import { ApiCaller } from './management-api';
import { ManagementRequest } from './request';

const [UNAUTHORISED, NOT_FOUND] = [401, 404];

/**
 * Stores the times of the stack's secrets in a global parameter, if its user may do that.
 * @throws AgentError if the stored times are later
 */
export async function recordSecretTimes(request: ManagementRequest, ask: ApiCaller): Promise<void> {
  if (request.owner === undefined) return;
  const call = {
    what: 'record the times of the secrets',
    path: ['global-parameters', `cdktf_brokers_times_${request.owner}`],
    passes: [UNAUTHORISED, NOT_FOUND],
  };
  const stored = ((await ask({ ...call, method: 'GET' })) as { value: string } | undefined)?.value;
  assertNoOlderTimes(request, parseSecretTimes(stored ?? ''));
  const { secretTimes: value } = request;
  if (value === stored) return;
  await ask(
    value === undefined ? { ...call, method: 'DELETE' } : { ...call, method: 'PUT', body: { value } },
  );
}
