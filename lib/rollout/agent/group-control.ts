import { BACKUP_SIDECAR } from '../../core/model/backup';
import { defined } from '../../core/model/options';
import { IGroupControl, IHostControl } from '../rules/control';
import { ContainerService, WORK_SECONDS } from './container-service';
import { findImageWarnings } from './image-warnings';
import { PlannedStops } from './planned-stops';
import { describeProgress } from './replica-progress';
import { DeclaredGroup } from './request';
import { ASK_SECONDS } from './service-command';
import { findSingleReplicas } from './single-replicas';

/** A host and the containers of its services. */
export interface ContainerHost extends IHostControl {
  readonly services: readonly ContainerService[];
}

/** Presents `group` to the rules of the roll-out. */
export function groupControlOf(
  group: DeclaredGroup,
  hosts: readonly ContainerHost[],
): Omit<IGroupControl, 'hosts'> & { readonly hosts: readonly ContainerHost[] } {
  const coordinators = hosts
    .flatMap(({ services }) => services)
    .filter(({ name }) => name === group.commandService);
  const ask = (name: 'joined' | 'settle'): (() => Promise<string>) | undefined => {
    const command = group[`${name}Command`];
    if (command === undefined || coordinators.length === 0) return undefined;
    const asked = name === 'joined' && group.joinsEachHost === true ? coordinators : coordinators.slice(0, 1);
    return async () => {
      const answers: string[] = [];
      for (const coordinator of asked)
        answers.push(
          await coordinator.requireWithOtherStacks(command, group.limitSeconds?.[name] ?? WORK_SECONDS),
        );
      return answers.join('\n');
    };
  };
  const check = async (host: string): Promise<string> => {
    const { checkCommand, commandService, limitSeconds } = group;
    const own = hosts.find(({ name }) => name === host)?.services.find(({ name }) => name === commandService);
    if (checkCommand === undefined || own === undefined) return '';
    return own.unlessEnded(() => own.requireAnswer(checkCommand, limitSeconds?.check ?? ASK_SECONDS));
  };
  const warnings = async (): Promise<string> => {
    const command = [...(group.backup?.keeper ?? []), 'warnings'];
    const sidecars = hosts.flatMap(({ services }) => services).filter(({ name }) => name === BACKUP_SIDECAR);
    const output = await Promise.all(
      (group.backup === undefined ? [] : sidecars).map((each) =>
        each.requireAnswer(command, ASK_SECONDS).catch(() => ''),
      ),
    );
    const texts = [...new Set(output), ...(await findImageWarnings(group, hosts))];
    return texts.flatMap((text) => (text === '' ? [] : `Warning: ${text}`)).join('\n');
  };
  const unavailableWithout = async (host: string, stopped: readonly string[]): Promise<readonly string[]> => {
    const singleReplicas = group.operator?.singleReplicas;
    if (singleReplicas === undefined || !stopped.includes(group.commandService)) return [];
    const own = hosts.find(({ name }) => name === host)?.services ?? [];
    return findSingleReplicas(
      singleReplicas,
      own.filter((each) => coordinators.includes(each)),
      [host],
    );
  };
  return {
    warnings,
    unavailableWithout,
    plannedStops: new PlannedStops(hosts),
    commandService: group.commandService,
    check,
    name: group.name,
    hosts,
    readyTimeoutSeconds: group.readyTimeoutSeconds,
    declaredTimeoutSeconds: group.readyTimeoutSeconds,
    describeProgress: () => describeProgress(group, coordinators[0]),
    ...defined({ waves: group.rollOut?.waves, joined: ask('joined'), settle: ask('settle') }),
  };
}
