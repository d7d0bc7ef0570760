/** The program that applies the declarations of a stack to brokers that the stack does not run. */
import { AgentError } from '../../rollout/agent/agent-error';
import { Drift } from '../../rollout/agent/health/drift-lines';
import { describeChanges, describeKeptValue } from '../../rollout/agent/health/drift-text';
import { judgeRepair } from '../../rollout/agent/health/repair-result';
import { PLAN_ACTION, readInput, requireMember } from '../../rollout/agent/input';
import { runAgentProcess } from '../../rollout/agent/process/agent-process';
import { IO } from '../../rollout/agent/process/console';
import { readRequest } from '../../rollout/agent/request';
import { CommandInput, Operation } from '../../rollout/operator/operation';
import { DeclarationsStatusResult } from '../../rollout/operator/operation-results';
import { answerPlan } from '../../rollout/plan/check';
import { withProgress } from '../../rollout/rules/progress';
import { compare, declare } from './declare';
import { readLimit } from './only-users';
import { checkDeclarations } from './plan';
import { parseBrokerDrift, runInBroker } from './platform-agent';
import { ManagementRequest, PlatformRequest, toDriftSource } from './request';

type Request = ManagementRequest | PlatformRequest;

async function main(action: string | undefined): Promise<void> {
  if (action === PLAN_ACTION)
    return answerPlan(() => checkDeclarations(readRequest(process.env, false) as unknown as PlatformRequest));
  if (action !== 'declare' && action !== 'destroy' && action !== 'operate')
    throw new AgentError(`unknown action ${action ?? '(none)'}: use plan, declare, destroy or operate`);
  const request = readRequest(process.env, action !== 'destroy') as unknown as Request;
  if (action !== 'operate') return apply(request, action);
  const { command } = requireMember(readInput<CommandInput<Operation>>(), 'operation');
  if (command === 'repair') await repair(request);
  else console.log(JSON.stringify((await listDrift(request)) satisfies DeclarationsStatusResult));
}

async function repair(request: Request): Promise<void> {
  await apply(request, 'repair');
  const { isRepaired, text } = judgeRepair(await listDrift(request), true);
  if (!isRepaired) throw new AgentError(`${request.name}: ${text}`);
  IO.print(`${request.name}: ${text}`);
}

async function listDrift(request: Request): Promise<Drift> {
  if ('urls' in request) return compare(request, IO);
  const lines: string[] = [];
  await runInBroker(request, 'drift', (line) => lines.push(line));
  return parseBrokerDrift(request, lines);
}

function apply(request: Request, action: 'declare' | 'destroy' | 'repair'): Promise<void> {
  return withProgress(IO, `${request.name}: still applying declarations`, () =>
    'urls' in request
      ? declare(request, IO, readLimit(action))
      : runInBroker(request, action, (line) => {
          printChange(request, line);
        }),
  );
}

function printChange(request: PlatformRequest, line: string): void {
  const [kept] = parseBrokerDrift(request, [line]).kept;
  const texts =
    kept === undefined ? describeChanges(line, toDriftSource(request)) : [describeKeptValue(kept)];
  for (const text of texts) IO.print(`${request.name}: ${text}`);
}

runAgentProcess(main);
