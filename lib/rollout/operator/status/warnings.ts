import { CommandResult } from '../../agent/engine/engine';
import { ServiceReport } from '../../agent/health/host-status';
import { warnOfSystemDisks } from '../../agent/health/system-disk';
import { DeclaredGroup } from '../../agent/request';
import { requireOutput } from '../../agent/service/service-command';
import { findSingleReplicas } from '../../agent/service/single-replicas';

/** Lists the problems that `status` shows without changing its verdict. */
export async function collectWarnings(
  declared: DeclaredGroup,
  reports: readonly ServiceReport[],
): Promise<readonly string[]> {
  const healthy = reports.filter(
    ({ status }) => status.service === declared.commandService && status.problem === undefined,
  );
  return [
    ...warnOfSystemDisks(reports.map(({ status }) => status)),
    ...(await listSingleReplicas(declared, healthy)),
    ...reports.flatMap(({ status, answers }) =>
      listLines(answers['warnings']).map((line) => `${status.host}: ${line}`),
    ),
  ];
}

/** Asks another host only if those that got the question have not answered it. */
async function listSingleReplicas(
  { operator, hosts }: DeclaredGroup,
  healthy: readonly ServiceReport[],
): Promise<readonly string[]> {
  if (operator?.singleReplicas === undefined) return [];
  const answered = healthy
    .flatMap(({ answers }) => answers['singleReplicas'] ?? [])
    .map((answer) => ({ requireAnswer: () => Promise.resolve(answer).then(requireOutput) }));
  const others = healthy.flatMap(({ service, answers }) => ('singleReplicas' in answers ? [] : service));
  const names = hosts.map(({ name }) => name);
  return findSingleReplicas(operator.singleReplicas, [...answered, ...others], names);
}

function listLines(answer: CommandResult | undefined): readonly string[] {
  return answer?.code === 0 ? answer.stdout.split('\n').filter((line) => line !== '') : [];
}
