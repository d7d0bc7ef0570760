/** Asks the containers of a group for a plan. */
import { omitUndefined } from '../../core/model/options/options';
import { AgentError } from '../../rollout/agent/agent-error';
import { DockerCommand } from '../../rollout/agent/engine/docker-command';
import { Engine, TIMED_OUT } from '../../rollout/agent/engine/engine';
import { execAll } from '../../rollout/agent/engine/exec-all';
import { inlineScript } from '../../rollout/agent/engine/inline-script';
import { CLUSTER_ID_SCRIPT, dataStateIn, RECORD_FOLDER } from '../../rollout/agent/files/data-folder';
import { AgentInput, requireMember } from '../../rollout/agent/input';
import { DeclaredService, UNKNOWN } from '../../rollout/agent/request';
import { checkGroup, InspectHost } from '../../rollout/plan/check';
import {
  describeInspection,
  HOST_SECONDS,
  INSPECT_SCRIPT,
  parseService,
  ServiceFacts,
} from '../../rollout/plan/facts';
import { PlanResult } from '../../rollout/plan/result';
import { containerName, holderName, unfinishedName } from './container-name';
import { dockerData } from './docker-data';
import { labelFilters } from './docker-hosts';
import { GROUP_LABEL } from './labels';
import { isOwn } from './ownership';
import { AgentGroup, AgentHost, AgentService } from './request';

/** The container of a service. */
interface Container {
  readonly engine: Engine;
  readonly name: string;
  readonly declared: DeclaredService;
}

/** @throws AgentError if the engine does not answer, or another state has taken the deployment over */
export async function checkContainers(group: AgentGroup, input: AgentInput): Promise<PlanResult> {
  const engine = new DockerCommand(group);
  const [found, isOurs] = await Promise.all([
    listContainers(engine, group),
    isOwn(engine, group.labels, requireMember(input, 'state')),
  ]);
  if (!isOurs)
    throw new AgentError('the deployment on this Docker engine belongs to another Terraform state');
  const isRunning = (name: string): boolean => found.get(name)?.state === 'running';
  const inspect: InspectHost<AgentHost> = async (host, compares) => {
    const services = host.services.map(async (declared): Promise<ServiceFacts> => {
      const name = containerName(host, declared);
      // A service has no network without the container that holds its host's address.
      const holder = holderName(host) ?? name;
      if (isRunning(name) && (isRunning(holder) || (input.isChanged === true && !found.has(holder))))
        return inspectRunning({ engine, name, declared }, group, compares);
      const { image } = found.get(name) ?? [...found.values()][0] ?? declared.settings;
      const folder = dockerData(engine, name, { ...declared, settings: { ...declared.settings, image } });
      // Only Terraform knows the declared image, so a volume cannot be read without any container.
      const data = await folder?.inspect(0).catch(() => undefined);
      return { declared, state: found.has(name) ? 'stopped' : 'missing', ...omitUndefined({ data }) };
    });
    return {
      name: host.name,
      services: await Promise.all(services),
      isUnfinished: found.has(unfinishedName(group.name)),
    };
  };
  return checkGroup(group, input, inspect, async (host, service) => ({
    engine,
    container: containerName(host, service),
    declared: { ...service, settings: { ...service.settings, image: await findImageId(engine, service) } },
  }));
}

/** Returns the name of an image that the deploy has yet to build or pull, which differs from every id. */
async function findImageId(engine: Engine, { imageName = UNKNOWN }: AgentService): Promise<string> {
  const { code, stdout } = await engine.run(['image', 'inspect', '--format', '{{.Id}}', imageName]);
  return code === 0 ? stdout.trim() : imageName;
}

async function listContainers(
  engine: Engine,
  group: AgentGroup,
): Promise<ReadonlyMap<string, { readonly state: string; readonly image: string }>> {
  const filters = labelFilters({ ...group.labels, [GROUP_LABEL]: group.name });
  const listing = await engine.require(
    ['ps', '--all', ...filters, '--format', '{{.Names}} {{.State}} {{.Image}}'],
    'the Docker engine does not answer',
    { limitSeconds: HOST_SECONDS },
  );
  const rows = listing.split('\n').flatMap((line) => (line === '' ? [] : [line.split(' ')]));
  return new Map(rows.map(([name = '', state = '', image = '']) => [name, { state, image }]));
}

async function inspectRunning(
  { engine, name, declared }: Container,
  group: AgentGroup,
  compares: boolean,
): Promise<ServiceFacts> {
  const { args, input } = describeInspection(group, declared, compares);
  const { data } = declared;
  const readData = data && inlineScript(CLUSTER_ID_SCRIPT, 'inspect', data.path, RECORD_FOLDER, '0');
  const options = { limitSeconds: HOST_SECONDS, ...(input !== '' && { input }) };
  const [service, folder] = await execAll(
    [inlineScript(INSPECT_SCRIPT, ...args), readData ?? ['false']],
    (command) => engine.exec(name, command, options),
  );
  if (service.code === TIMED_OUT) throw new AgentError(`container ${name} does not answer`);
  return {
    ...parseService(declared, service.stdout),
    ...(folder.code === 0 && { data: dataStateIn(folder.stdout) }),
  };
}
