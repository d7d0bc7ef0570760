import { omitUndefined } from '../../core/model/options/options';
import { Amount, describeAmounts } from '../rules/amounts';
import { hasCommandQuota, QUOTA_INTERVAL_SECONDS } from '../rules/command-quota';
import { IGroupControl, IHostControl } from '../rules/control';
import { listSidecars } from './backup/backup-folder';
import { describeFailingWrites, warnOfDrift } from './health/closing-warnings';
import { locateDrift, parseDrift } from './health/drift-lines';
import { describeChanges, describeKeptValue, listRevertedPasswords } from './health/drift-text';
import { adviseOnCauses } from './health/remedy-steps';
import { readInput } from './input';
import { limitToUsers } from './only-users';
import { DeclaredGroup } from './request';
import { ContainerService, WORK_SECONDS } from './service/container-service';
import { PlannedStops } from './service/planned-stops';
import { describeProgress } from './service/replica-progress';
import { awaitRunningLeave } from './service/running-leave';
import { measureProgress } from './service/server-progress';
import { ASK_SECONDS } from './service/service-command';
import { findSingleReplicas } from './service/single-replicas';

/** A host and the containers of its services. */
export interface ContainerHost extends IHostControl {
  readonly services: readonly ContainerService[];
}

/** Leaves out a service that keeps crashing, which may load a little more each time. */
function measureHosts(hosts: readonly ContainerHost[]): Promise<readonly Amount[]> {
  return measureProgress(
    hosts
      .filter(({ unreachable }) => unreachable === undefined)
      .flatMap(({ name: host, services }) =>
        services
          .filter(({ fault }) => fault?.causes.some(({ name }) => name === 'crashing') !== true)
          .map((service) => ({ label: host, service })),
      ),
  );
}

/** Presents `group` to the rules of the roll-out. */
export function groupControlOf(
  group: DeclaredGroup,
  hosts: readonly ContainerHost[],
): Omit<IGroupControl, 'hosts'> & { readonly hosts: readonly ContainerHost[] } {
  const source = locateDrift(group);
  const findService = (host: string, service = group.commandService): ContainerService | undefined =>
    hosts.find(({ name }) => name === host)?.services.find(({ name }) => name === service);
  const servers = hosts.flatMap(({ name: host, services }) =>
    services.flatMap((service) => (service.name === group.commandService ? { host, service } : [])),
  );
  const coordinators = servers.map(({ service }) => service);
  const ask = (name: 'joined' | 'settle'): (() => Promise<string>) | undefined => {
    const command = group[`${name}Command`];
    if (command === undefined || coordinators.length === 0) return undefined;
    const asked = name === 'joined' && group.joinsEachHost === true ? coordinators : coordinators.slice(0, 1);
    return async () => {
      const answers: string[] = [];
      for (const coordinator of asked)
        answers.push(
          await coordinator.requireWithOtherStacks(
            limitToUsers(command),
            group.limitSeconds?.[name] ?? WORK_SECONDS,
          ),
        );
      return describeChanges(answers.join('\n'), source).join('\n');
    };
  };
  const check = async (host: string): Promise<string> => {
    const { checkCommand, limitSeconds } = group;
    const own = findService(host);
    if (checkCommand === undefined || own === undefined) return '';
    return own.unlessEnded(() => own.requireAnswer(checkCommand, limitSeconds?.check ?? ASK_SECONDS));
  };
  const { degradedCommand } = group;
  const declareWithout =
    degradedCommand &&
    (async (host: string, unhealthy: readonly string[]): Promise<string> => {
      const output = await findService(host)?.requireWithOtherStacks(
        limitToUsers([...degradedCommand, ...unhealthy]),
        ASK_SECONDS,
      );
      return describeChanges(output ?? '', source).join('\n');
    });
  const listLostByRestart = async (host: string, service: string): Promise<readonly string[]> => {
    const lines = (await findService(host, service)?.listLostByRestart()) ?? [];
    return parseDrift(lines, { ...source, host }).kept.map((value) =>
      describeKeptValue(value, `A restart would revert it, which could ${value.risk}.`),
    );
  };
  const warnings = async (): Promise<string> => {
    const command = [...(group.backup?.keeper ?? []), 'warnings'];
    const sidecars = group.backup === undefined ? [] : listSidecars(hosts);
    const output = await Promise.all(
      sidecars.map(({ service }) => service.requireAnswer(command, ASK_SECONDS).catch(() => '')),
    );
    const texts = [...new Set(output), ...(await warnOfDrift(group, servers))];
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
  let describedAt = -Infinity;
  const describeWork = async (): Promise<string> => {
    if (hasCommandQuota({ hosts }) && Date.now() - describedAt < QUOTA_INTERVAL_SECONDS * 1000) return '';
    describedAt = Date.now();
    return (await describeProgress(group, coordinators[0])) || describeAmounts(await measureHosts(hosts));
  };
  return {
    isNew: readInput().cluster?.isNew === true,
    warnings,
    describeFailingWrites: () => describeFailingWrites(group, servers),
    unavailableWithout,
    listLostByRestart,
    listReloadWarnings: (output) => [
      ...listRevertedPasswords(output, source),
      ...(output.match(/(?<=^WARNING: ).*/gm) ?? []),
    ],
    advise: (causes) => adviseOnCauses(group, causes),
    plannedStops: new PlannedStops(hosts),
    commandService: group.commandService,
    check,
    awaitLeave: (names, io) =>
      awaitRunningLeave(
        group,
        names.flatMap((name) => findService(name) ?? []),
        io,
      ),
    name: group.name,
    hosts,
    readyTimeoutSeconds: group.readyTimeoutSeconds,
    declaredTimeoutSeconds: group.readyTimeoutSeconds,
    sharesDeclarations: group.joinedCommand !== undefined && group.joinsEachHost !== true,
    waitsForProgress: group.waitsForProgress === true,
    measureProgress: () => measureHosts(hosts),
    describeProgress: describeWork,
    ...omitUndefined({
      waves: group.rollOut?.waves,
      joined: ask('joined'),
      settle: ask('settle'),
      declareWithout,
    }),
  };
}
