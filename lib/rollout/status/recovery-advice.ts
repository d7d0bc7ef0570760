import { isSidecar } from '../../core/model/sidecar';
import { GroupStatus } from '../agent/drift';
import { HostStatus } from '../agent/host-status';

/** Matches a reason that names its own command, as that of an interrupted restore does. */
const NAMES_COMMAND = /\bcdktf-brokers [a-z]/;
/** Matches a reason that only a deploy fixes, since it has the secrets and the images. */
const NEEDS_DEPLOY = /^there is no container |(?::|cdktf) deploy\b/;

/** Names the commands that fix the unhealthy services. Advice for a cause hides advice for its effects. */
export function recoveryAdvice(groups: readonly GroupStatus[], stack: string): readonly string[] {
  const missingData = groups.flatMap((group) => group.missingData ?? []);
  if (missingData.length > 0) return missingData;
  const failing = groups.flatMap(({ name: group, hosts }) =>
    hosts.flatMap((status) =>
      status.problem === undefined ? [] : { ...status, problem: status.problem, group },
    ),
  );
  const ordinary = failing.filter(({ problem }) => !NAMES_COMMAND.test(problem));
  const missing = ordinary.filter(
    ({ problem, isStopped, configuration }) =>
      NEEDS_DEPLOY.test(problem) || (isStopped !== true && configuration === undefined),
  );
  if (missing.length > 0)
    return [
      `Services of ${namesOf(missing).join(', ')} are missing or unreachable. To start or recreate them: npx cdktf deploy ${stack}`,
    ];
  const stopped = ordinary.filter(({ isStopped }) => isStopped === true);
  const servers = stopped.filter(({ service }) => !isSidecar(service));
  const [first] = servers;
  if (first !== undefined && stopped.every(({ group }) => group === first.group)) {
    const name = namesOf(stopped).length === 1 ? first.host : first.group;
    return [`To start the stopped services: npx cdktf-brokers restart ${stack} ${name}`];
  }
  // Takes the groups in the right order, and restarts no server for the sake of a sidecar.
  if (stopped.length > 0) return [`To start the stopped services: npx cdktf-brokers repair ${stack}`];
  const special = failing.find((status) => !ordinary.includes(status));
  if (special !== undefined) return [`${special.host}: ${special.problem}`];
  return groups.flatMap(({ name }) => {
    const [host, ...more] = namesOf(failing.filter(({ group }) => group === name));
    if (host === undefined) return [];
    const restart = `npx cdktf-brokers restart ${stack} ${more.length === 0 ? host : name}`;
    return `${host} is running but unhealthy. Read npx cdktf-brokers logs ${stack} ${host}. If it hangs: ${restart}`;
  });
}

function namesOf(statuses: readonly HostStatus[]): readonly string[] {
  return [...new Set(statuses.map(({ host }) => host))];
}
