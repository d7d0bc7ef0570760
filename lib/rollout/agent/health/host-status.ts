/** Collects the status of a group's services. */
import { isSidecar } from '../../../core/model/hosts/sidecar';
import { omitUndefined } from '../../../core/model/options/options';
import { describeUnknown, findAccessProblem } from '../access-problem';
import { problemOf } from '../agent-error';
import { ContainerState } from '../engine/engine';
import { ContainerHost } from '../group-control';
import { ContainerService } from '../service/container-service';
import { ServiceStatus } from './service-status';
import { Answers, HealthCheck, Questions, StatusReply } from './status-query';
import { findFullest } from './system-disk';

/** The status of one service of a host. */
export interface HostStatus extends ServiceStatus {
  readonly host: string;
  readonly service: string;
  /** Set when the service has exited, or keeps crashing, on a reachable host. */
  readonly isStopped?: true;
}

/** The status of a service, and its answers to further questions. */
export interface ServiceReport {
  readonly service: ContainerService;
  readonly status: HostStatus;
  readonly answers: Answers;
}

/** Chooses the questions for a service. @param down the hosts that are known to be down */
export type Questionnaire = (service: ContainerService, down: readonly string[]) => Questions;

type Health = Omit<HealthCheck, 'without'>;

/** A service as its engine sees it. */
interface ObservedService extends ContainerState {
  /** Why the engine does not answer. */
  readonly failure?: Health;
}

/** Returns the status of all services of `hosts` in order, even if some do not answer. */
export async function hostStatuses(hosts: readonly ContainerHost[]): Promise<readonly HostStatus[]> {
  return (await collectReports(hosts, [])).map(({ status }) => status);
}

/** Says for each host that this computer cannot ask why that is. */
export function explainUnknownHosts(statuses: readonly HostStatus[]): readonly string[] {
  const unknown = statuses.filter(({ isUnknown }) => isUnknown);
  return [...new Set(unknown.map(({ host, problem }) => `The state of ${host} is unknown: ${problem}`))];
}

/** Whether commands that begin together cost each of `hosts` only one round trip. */
export function areBatched(hosts: readonly ContainerHost[]): boolean {
  return hosts.some(({ services }) => services.some(({ engine }) => engine.isBatched));
}

/**
 * Asks each service once. A health check must ignore the hosts that are down, so their state is read first,
 * unless that would cost a round trip. A service is then asked again only if none of its checks fits.
 * @param gone names of hosts of the same group that cannot be asked
 */
export async function collectReports(
  hosts: readonly ContainerHost[],
  gone: readonly string[],
  chooseQuestions: Questionnaire = () => ({}),
): Promise<readonly ServiceReport[]> {
  const all = hosts.flatMap((host) =>
    host.services.map((service) => ({ host: host.name, service, observed: observe(host, service) })),
  );
  const allDown = Promise.all(
    all.map(async ({ host, service, observed }) => {
      const { reason, failure } = await observed;
      return (reason ?? failure) === undefined || isSidecar(service.name) ? [] : [host];
    }),
  ).then((found) => [...new Set([...gone, ...found.flat()])]);
  const names = hosts.map(({ name }) => name);
  const isBatched = areBatched(hosts);
  return Promise.all(
    all.map(async ({ host, service, observed }) => {
      const isOther = (name: string): boolean => name !== host;
      const ask = (down: readonly string[], peers: readonly string[] = []): Promise<StatusReply> =>
        service
          .status({ without: down.filter(isOther), peers, questions: chooseQuestions(service, down) })
          .catch((error: unknown) => createEmptyReply(describeFailure(error)));
      const [early, state, down] = await Promise.all([
        isBatched ? ask(gone, names.filter(isOther)) : undefined,
        observed,
        allDown,
      ]);
      const obstacle =
        state.failure ??
        (state.isRunning || state.reason === undefined ? undefined : { problem: state.reason });
      let reply = early ?? (obstacle === undefined ? await ask(down) : createEmptyReply(obstacle));
      const check = selectCheck(reply.checks, down.filter(isOther));
      if (check === undefined && reply.status.configuration !== undefined) reply = await ask(down);
      const status = combine(state, check ?? reply.checks[0], reply.status);
      return { service, status: { host, service: service.name, ...status }, answers: reply.answers };
    }),
  );
}

/** Finds a check that has ignored exactly the hosts that are `down`, or has passed while ignoring fewer. */
export function selectCheck(
  checks: readonly HealthCheck[],
  down: readonly string[],
): HealthCheck | undefined {
  return checks.find(
    ({ without, problem }) =>
      without.every((host) => down.includes(host)) &&
      (problem === undefined || without.length === down.length),
  );
}

async function observe({ disk }: ContainerHost, service: ContainerService): Promise<ObservedService> {
  try {
    const [state, rolledBackTo] = await Promise.all([
      service.observe(),
      // The state of the service says more about a disk that cannot be read.
      disk?.readRollbackTime().catch((error: unknown) => void problemOf(error)),
    ]);
    return rolledBackTo === undefined ? state : { ...state, cause: 'disk-rolled-back' };
  } catch (error) {
    return { isRunning: false, failure: describeFailure(error) };
  }
}

function describeFailure(error: unknown): Health {
  const problem = findAccessProblem(error);
  return problem === undefined ? { problem: problemOf(error) } : describeUnknown(problem);
}

function createEmptyReply(health: Health): StatusReply {
  return { status: { differing: [] }, checks: [{ without: [], ...health }], answers: {} };
}

/** Prefers the engine's reason, except for a service that has recovered from its recent crashes. */
function combine(
  { reason, failure, cause, since, image, systemDisk }: ObservedService,
  check: HealthCheck,
  status: ServiceStatus,
): Omit<HostStatus, 'host' | 'service'> {
  const { without: _, ...checked } = check;
  const observed: Health | undefined =
    reason === undefined ? failure : { problem: reason, ...(cause && { causes: [{ name: cause }] }) };
  const health = check.problem === undefined ? checked : (observed ?? checked);
  return {
    ...(reason !== undefined && { isStopped: true }),
    ...omitUndefined({ ...health, since, image }),
    ...status,
    ...omitUndefined({ systemDisk: findFullest([systemDisk, status.systemDisk]) }),
  };
}
