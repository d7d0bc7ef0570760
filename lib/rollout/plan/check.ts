/** Answers the data source of a group. A plan must not fail or hang because of its hosts. */
import { findAccessProblem } from '../agent/access-problem';
import { recoveryOf } from '../agent/cluster-deploy';
import { AgentError } from '../agent/engine';
import { AgentInput, LEAVES_DRIFT_VARIABLE } from '../agent/input';
import { DeclaredGroup, DeclaredHost } from '../agent/request';
import { canCompare, decidePlan, describeFailure } from './differences';
import { HOST_SECONDS, HostFacts } from './facts';
import { PlanResult } from './result';

/** Allows for a login, and two hosts in a row. */
const GROUP_SECONDS = 60;

/** Asks a host with one command. @throws Error if it cannot be asked */
export type InspectHost<Host> = (host: Host, comparesDeclarations: boolean) => Promise<HostFacts>;

/** Prints the result of `check`, or why there is none, and ends the process with success. */
export async function answerPlan(check: () => Promise<PlanResult>): Promise<void> {
  const found = await limitTime(GROUP_SECONDS, check).catch((error: unknown) =>
    describeFailure(describeError(error)),
  );
  const result: PlanResult = LEAVES_DRIFT_VARIABLE in process.env ? { ...found, rollOut: 'false' } : found;
  // A connection to a host that does not answer would keep the process alive.
  process.stdout.write(JSON.stringify(result), () => process.exit(0));
}

/** Asks all hosts at once. One compares the declarations, unless each host has its own. */
export async function checkGroup<Host extends DeclaredHost>(
  group: DeclaredGroup<Host>,
  { isChanged = false }: AgentInput,
  inspect: InspectHost<Host>,
): Promise<PlanResult> {
  const ask: InspectHost<Host> = (host, compares) =>
    limitTime(HOST_SECONDS, () => inspect(host, compares)).catch((error: unknown) => ({
      name: host.name,
      services: [],
      unreachable: describeError(error),
    }));
  const first = group.hosts.find(({ services }) =>
    services.some(({ name }) => name === group.commandService),
  );
  const compares = (host: Host): boolean => host === first || group.joinsEachHost === true;
  const facts = await Promise.all(group.hosts.map((host) => ask(host, compares(host))));
  if (facts.every(({ services }) => services.every(({ drift }) => drift === undefined))) {
    const second = group.hosts.find(
      (host, index) => !compares(host) && facts[index]?.services.some((each) => canCompare(group, each)),
    );
    if (second !== undefined) facts[group.hosts.indexOf(second)] = await ask(second, true);
  }
  return decidePlan(facts, { group, isChanged, recovery: recoveryOf(group) });
}

async function limitTime<Value>(seconds: number, work: () => Promise<Value>): Promise<Value> {
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<never>((_, reject) => {
    timer = setTimeout(reject, seconds * 1000, new AgentError(`no answer within ${seconds} s`));
  });
  try {
    return await Promise.race([work(), timeout]);
  } finally {
    clearTimeout(timer);
  }
}

function describeError(error: unknown): string {
  return findAccessProblem(error)?.reason ?? (error instanceof Error ? error.message : String(error));
}
