/** Decides which service gets which of the questions of `status`. */
import { Command } from '../../../core/model/hosts/service';
import { omitUndefined } from '../../../core/model/options/options';
import { BACKUP_SIDECAR } from '../../../core/model/product/backup';
import { createDatesCommand } from '../../agent/health/certificate-dates';
import { DRIFT_SECONDS } from '../../agent/health/drift';
import { areBatched, Questionnaire } from '../../agent/health/host-status';
import { Question } from '../../agent/health/status-query';
import { ReachedGroup } from '../reached-group';
import { createStopQuestion } from './stop-answer';

const LIMIT_SECONDS = 30;

/**
 * Questions about the whole cluster go to its first host that is not down. Where that is unknown until the
 * hosts answer, they go to the first two, so that one stopped host costs no second round trip.
 */
export function createQuestionnaire({ declared, hosts, services }: ReachedGroup): Questionnaire {
  const { operator, backup, commandService, driftCommand, joinsEachHost = false } = declared;
  const servers = services.filter(({ service }) => service.name === commandService);
  const coordinators = areBatched(hosts.reached) ? 2 : 1;
  return (service, down) => {
    const isCoordinator = servers
      .filter((each) => !down.includes(each.host))
      .slice(0, coordinators)
      .some((each) => each.service === service);
    const isServer = service.name === commandService;
    const { wrapper = [], input } = service.declared.otherStacks ?? {};
    const drift: Question | undefined = driftCommand && {
      command: [...wrapper, ...driftCommand],
      ...omitUndefined({ input }),
      limitSeconds: DRIFT_SECONDS,
      when: 'current',
    };
    return {
      certificates: ask(createDatesCommand(service.declared), 'running'),
      ...(isServer && {
        writes: ask(operator?.takesWrites, 'running'),
        // A warning may name the cause of an alarm.
        warnings: ask(operator?.warnings, 'running'),
      }),
      ...(service.name === BACKUP_SIDECAR && {
        backup: ask(backup && [...backup.keeper, 'state'], 'running'),
      }),
      ...createStopQuestion(service),
      ...(isCoordinator && { singleReplicas: ask(operator?.singleReplicas?.command, 'healthy') }),
      ...((joinsEachHost ? isServer : isCoordinator) && { drift }),
    };
  };
}

function ask(command: Command | undefined, when: Question['when']): Question | undefined {
  return command && { command, when, limitSeconds: LIMIT_SECONDS };
}
