import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { forwardSignal } from '../../core/signals';
import { AgentError } from '../../rollout/agent/agent-error';
import { Drift, parseDrift } from '../../rollout/agent/health/drift-lines';
import { INPUT_VARIABLE, readInput, requireMember } from '../../rollout/agent/input';
import { createTemporaryFolder, onShutdown } from '../../rollout/agent/process/shutdown';
import { CommandInput, RunOperation } from '../../rollout/operator/operation';
import { readLimit } from './only-users';
import { DeclarationsInput, PlatformRequest, toDriftSource } from './request';
import { fillInSecrets, maskSecrets, parseWithoutValues } from './secrets';

/** Slightly above the timeout of `rabbitmq-node`. */
const LIMIT_SECONDS = 960;
/** Below the limit of `answerPlan`, which would leave no time to clean up. */
const PLAN_SECONDS = 50;

/** The actions of rabbitmq-stack.sh. */
const ACTIONS = {
  declare: { claim: {} },
  destroy: { claim: {}, ifAbsent: 'the cluster no longer exists, so there is nothing to remove' },
  repair: { claim: { command: 'repair' } },
  drift: {},
  plan: { limitSeconds: PLAN_SECONDS },
} satisfies Record<string, Partial<RunOperation>>;

/**
 * Runs `action` in a broker, through the agent of its platform. The definitions are sent as standard input,
 * which no transport records.
 * @param onLine receives each line of output
 * @throws AgentError with the reason. The message has no secret
 */
export async function runInBroker(
  request: PlatformRequest,
  action: keyof typeof ACTIONS,
  onLine: (line: string) => void,
): Promise<void> {
  const own = readInput<DeclarationsInput>();
  // A deploy reverts what its plan has named, but takes the lock as a deploy.
  const args = [
    ...request.command,
    action === 'declare' && own.repairs?.declarations === true ? 'repair' : action,
  ];
  const operation: RunOperation = { command: 'run', args, limitSeconds: LIMIT_SECONDS, ...ACTIONS[action] };
  const owner = { id: requireMember(own, 'owner'), stack: request.stack };
  const otherStacks: unknown = JSON.parse(request.otherStacks ?? '{}');
  const readDefinitions = (): object =>
    action === 'plan'
      ? { ...parseWithoutValues(request.definitions), isChanged: own.isChanged }
      : { ...fillInSecrets(request), secretTimes: request.secretTimes };
  // A destroy ignores the code of other stacks, since they may be destroyed too.
  const input = JSON.stringify({
    ...(action === 'destroy' ? {} : { ...readDefinitions(), otherStacks }),
    owner,
    only: readLimit(action),
  });
  const values = JSON.parse(requireMember(own, 'access')) as object;
  const folder = createTemporaryFolder('brokers-request-');
  try {
    const path = join(folder, 'request.json');
    writeFileSync(path, JSON.stringify({ ...request.group, ...values }));
    const env = {
      ...process.env,
      [INPUT_VARIABLE]: JSON.stringify({ ...own, request: path, operation } satisfies CommandInput),
    };
    const timeout = action === 'plan' ? PLAN_SECONDS * 1000 : undefined;
    const child = spawn(process.execPath, [request.program, 'operate'], { env, timeout });
    const closed = once(child, 'close');
    // The child releases its lock before it exits.
    onShutdown(() => {
      forwardSignal(child, 'SIGTERM');
      return closed;
    });
    // An agent that exits early closes the pipe. Its exit code reports the failure.
    child.stdin.on('error', () => undefined).end(input);
    createInterface(child.stdout).on('line', onLine);
    const [stderr] = await Promise.all([text(child.stderr), closed]);
    if (child.killed && action === 'plan') throw new AgentError(`no answer within ${PLAN_SECONDS} s`);
    if (child.exitCode !== 0) throw new AgentError(`${request.name}: ${maskSecrets(stderr.trim(), request)}`);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Reads the output of a broker. The command that reverts a kept value runs in the cluster's stack. */
export function parseBrokerDrift(request: PlatformRequest, lines: readonly string[]): Drift {
  const { stack, name: cluster } = request.group;
  return { ...parseDrift(lines, toDriftSource(request)), kept: parseDrift(lines, { stack, cluster }).kept };
}
