import { addMarkerFile, nameDataMarker } from '../../compatibility/marker-files';
import { defined } from '../../core/model/options';
import { recoveryOf } from '../agent/cluster-deploy';
import { IO } from '../agent/console';
import { GroupStatus, groupStatus } from '../agent/drift';
import { problemOf } from '../agent/engine';
import { HostStatus } from '../agent/host-status';
import { dataAdvice } from '../rules/identity-check';
import { Backups } from './backups';
import { decideState, judgeWrites, WriteAnswer } from './cluster-state';
import { findImageDifferences, listRunningImages } from './image-differences';
import { ReachedGroup } from './reached-group';
import { stopAnswerOf } from './stop-answer';
import { collectWarnings } from './warnings';

const WRITE_CHECK_SECONDS = 30;

/** Collects everything that `status` reports about a group. */
export async function wholeStatus(group: ReachedGroup): Promise<GroupStatus> {
  const statuses = await group.statuses();
  const [status, hosts, backup, answers, warnings, imageDifferences] = await Promise.all([
    groupStatus(group.declared, { reached: group.hosts.reached, statuses }),
    withStopAnswers(group, statuses),
    group.declared.backup && new Backups(group).status(),
    askForWrites(group, statuses),
    collectWarnings(group, statuses),
    findImageDifferences(listRunningImages(group, statuses)),
  ]);
  const isDown = statuses.some(({ problem }) => problem !== undefined);
  const missingData = isDown ? await missingDataOf(group) : undefined;
  const writes = judgeWrites(statuses, answers);
  return {
    ...status,
    state: decideState(hosts, writes),
    hosts,
    ...writes,
    ...defined({ backup, missingData }),
    ...(warnings.length > 0 && { warnings }),
    ...(imageDifferences.length > 0 && { imageDifferences }),
  };
}

/** Runs the product's write check on each running host. */
async function askForWrites(
  { declared, services }: ReachedGroup,
  statuses: readonly HostStatus[],
): Promise<readonly WriteAnswer[] | undefined> {
  const command = declared.operator?.takesWrites;
  if (command === undefined) return undefined;
  const running = statuses
    .filter(
      ({ service, configuration }) => service === declared.commandService && configuration !== undefined,
    )
    .flatMap((each) =>
      services.filter(({ host, service }) => host === each.host && service.name === each.service),
    );
  return Promise.all(
    running.map(async ({ host, service: { engine, container } }) => ({
      host,
      ...(await engine
        .exec(container, command, { limitSeconds: WRITE_CHECK_SECONDS })
        .catch((error: unknown) => ({ code: 1, stdout: '', stderr: problemOf(error) }))),
    })),
  );
}

/** Says what to do about missing data, and puts the roll-out into the next plan. */
export async function missingDataOf({ declared, wholeControl }: ReachedGroup): Promise<string | undefined> {
  const advice = await dataAdvice({ group: wholeControl, io: IO }, recoveryOf(declared));
  if (advice !== undefined) addMarkerFile(nameDataMarker(declared));
  return advice;
}

/** Adds to `statuses` whether each service may stop. */
export function withStopAnswers(
  { services }: ReachedGroup,
  statuses: readonly HostStatus[],
): Promise<readonly HostStatus[]> {
  return Promise.all(
    statuses.map(async (status) => {
      const found = services.find(
        ({ host, service }) => host === status.host && service.name === status.service,
      );
      if (found === undefined || status.configuration === undefined) return status;
      // The scripts of an earlier release would prepare the stop.
      const isAsked = status.problem === undefined && status.differing.length === 0;
      return isAsked ? { ...status, ...(await stopAnswerOf(found.service)) } : status;
    }),
  );
}
