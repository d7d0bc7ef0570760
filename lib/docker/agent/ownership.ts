import { KEEPER } from '../../core/model/backup';
import { confirmedIn, KEY_COPIED_VARIABLE } from '../../core/terraform/confirmation';
import { AgentError, Engine } from '../../rollout/agent/engine';
import { labelFilters, labelled, removeContainers } from './docker-hosts';
import { STATE_LABEL } from './labels';
import { AgentPlatform } from './request';

/** Contents of `BROKERS_BEGINNING`. */
export interface Beginning extends AgentPlatform {
  readonly network: string;
}

/**
 * Runs first, once in the life of a state. Anything already on the engine belongs to another state.
 * It is left alone unless `takenOver` names its network.
 * A take-over removes the containers and the network, and keeps the volumes for the new containers.
 * @throws AgentError when something is there
 */
export async function begin(
  engine: Engine,
  { network, labels }: Beginning,
  takenOver: string | undefined,
): Promise<void> {
  const containers = await labelled(engine, labels);
  const [networks, volumes] = await Promise.all([
    namesOf(engine, 'network', labels),
    namesOf(engine, 'volume', labels),
  ]);
  const found = [
    counted(containers.length, 'container'),
    counted(networks.length, 'network'),
    counted(volumes.length, 'volume'),
  ].filter((each) => each !== '');
  if (found.length === 0) return;
  if (takenOver !== network) {
    throw new AgentError(
      `${found.join(', ')} of ${network} are on this engine, and no deploy from this state has made them: another checkout runs them, ` +
        'or their state is lost. Deploy from there, or give this stack another network name. After a lost state, run ' +
        'npx cdktf-brokers adopt. To replace them on purpose, with their data, new passwords and a new backup key, ' +
        `deploy with BROKERS_TAKE_OVER=${network} in the environment`,
    );
  }
  const holder = containers.find(({ name, host }) => name === `${host}-${KEEPER}`);
  if (holder !== undefined && confirmedIn(KEY_COPIED_VARIABLE).length === 0) {
    throw new AgentError(
      `${holder.name} may have the last copy of the backup key, and no backup opens without it. Run npx cdktf-brokers adopt ` +
        `to keep the key. Or copy it with npx cdktf-brokers backup key, then repeat with ${KEY_COPIED_VARIABLE}=backup/key`,
    );
  }
  await removeContainers(engine, containers);
  for (const name of networks) await engine.require(['network', 'rm', name], 'its network cannot be removed');
  console.log(`${network}: taken over, kept are the volumes ${volumes.join(', ') || '(none)'}`);
}

/**
 * Whether the deployment's network, if any, was made by this state or by an earlier release.
 * @throws AgentError when the engine does not tell
 */
export async function isOwn(
  engine: Engine,
  labels: AgentPlatform['labels'],
  state: string,
): Promise<boolean> {
  const format = `{{.Label "${STATE_LABEL}"}}`;
  const owners = await engine.require(
    ['network', 'ls', ...labelFilters(labels), '--format', format],
    'the Docker engine does not answer',
  );
  return owners.split('\n').every((owner) => owner === '' || owner === state);
}

async function namesOf(
  engine: Engine,
  kind: string,
  labels: AgentPlatform['labels'],
): Promise<readonly string[]> {
  const listing = [kind, 'ls', ...labelFilters(labels), '--format', '{{.Name}}'];
  const names = await engine.require(listing, 'the Docker engine does not answer');
  return names.split('\n').filter((name) => name !== '');
}

function counted(count: number, what: string): string {
  return count === 0 ? '' : `${count} ${what}${count === 1 ? '' : 's'}`;
}
