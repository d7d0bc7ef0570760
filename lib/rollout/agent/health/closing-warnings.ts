/** Finds what a roll-out reports at its end, although all hosts have their changes. Nothing here throws. */
import { PlacedCause } from '../../rules/control';
import { lastLine, pause } from '../engine/engine';
import { readInput } from '../input';
import { DeclaredGroup } from '../request';
import { ContainerService } from '../service/container-service';
import { execScript } from '../service/own-scripts';
import { ASK_SECONDS } from '../service/service-command';
import { NOT_SERVING, parseCauses } from './causes';
import { locateDrift, mergeDrift, parseDrift, weakensCluster } from './drift-lines';
import { describeDifference, listDifferences } from './drift-text';
import { adviseOnCauses } from './remedy-steps';

/** A server needs some seconds to notice that a limit is no longer exceeded. */
const WRITE_ATTEMPTS = 4;
const RETRY_MILLISECONDS = 4000;
const WRITE_SECONDS = 30;

/** The service of a host that runs the commands of its group. */
export interface Server {
  readonly host: string;
  readonly service: Pick<ContainerService, 'declared' | 'engine' | 'container' | 'requireWithOtherStacks'>;
}

interface WriteFailure {
  readonly text: string;
  readonly causes: readonly PlacedCause[];
}

/** Describes the kept values, the locked users, and the drift that still weakens the cluster. */
export async function warnOfDrift(
  group: DeclaredGroup,
  servers: readonly Server[],
): Promise<readonly string[]> {
  const { driftCommand, joinsEachHost = false, stack } = group;
  if (driftCommand === undefined) return [];
  const parts = await Promise.all(
    (joinsEachHost ? servers : servers.slice(0, 1)).map(async ({ host, service }) => {
      const output = await service.requireWithOtherStacks(driftCommand, ASK_SECONDS).catch(() => '');
      return parseDrift(output.split('\n'), locateDrift(group, host));
    }),
  );
  const { revertible, ...left } = mergeDrift(parts);
  const isRepairedNext = readInput().repairs?.declarations === true;
  const weakening = isRepairedNext ? [] : revertible.filter(weakensCluster);
  return [
    ...listDifferences(left),
    ...weakening.map(
      (each) => `${describeDifference(each)}\n  To revert that: npx cdktf-brokers repair ${stack}`,
    ),
  ];
}

/** Says that clients cannot write, and what helps. Returns nothing if they can. */
export async function describeFailingWrites(
  group: DeclaredGroup,
  servers: readonly Server[],
): Promise<string | undefined> {
  const command = group.operator?.takesWrites;
  if (command === undefined) return undefined;
  for (let attempt = 1; ; attempt++) {
    const failure = await findWriteFailure(command, servers);
    if (failure === undefined) return undefined;
    if (attempt === WRITE_ATTEMPTS) {
      const advice = adviseOnCauses(group, failure.causes).join('\n  ');
      return `${failure.text}\n  ${advice || `To see what helps: npx cdktf-brokers status ${group.stack}`}`;
    }
    await pause(RETRY_MILLISECONDS);
  }
}

/** Asks the servers in turn until one takes writes. A check that names no cause has not found out. */
async function findWriteFailure(
  command: readonly string[],
  servers: readonly Server[],
): Promise<WriteFailure | undefined> {
  const failures: WriteFailure[] = [];
  for (const { host, service } of servers) {
    const answer = await execScript(service, command, { limitSeconds: WRITE_SECONDS }).catch(() => undefined);
    if (answer === undefined) continue;
    const causes = parseCauses(answer.stderr).map((cause) => ({ host, ...cause }));
    if (answer.code === 0)
      return answer.stdout.trim() === ''
        ? undefined
        : { text: `some writes fail: ${lastLine(answer.stdout)}`, causes };
    if (causes.length > 0)
      failures.push({ text: `clients cannot write: ${lastLine(answer.stderr)}`, causes });
  }
  const informed = failures.find(({ causes }) => causes[0]?.name !== NOT_SERVING) ?? failures[0];
  return informed && { text: informed.text, causes: failures.flatMap(({ causes }) => causes) };
}
