import { adviseContext, CONFIRMATION_VARIABLES } from '../../core/model/deployment/confirmation';
import { BACKUP_SIDECAR } from '../../core/model/product/backup';
import { shortDigest } from '../../core/model/text/digest';
import { AgentError } from '../../rollout/agent/agent-error';
import { listConfirmed } from '../../rollout/agent/confirmed';
import { assertOwned } from '../../rollout/agent/deployment-owner';
import { Engine, engineReason } from '../../rollout/agent/engine/engine';
import { readInput } from '../../rollout/agent/input';
import { labelFilters, listContainersByLabels, removeContainers } from './docker-hosts';
import { BeginInput } from './input';
import { NETWORK_LABEL, STATE_LABEL } from './labels';
import { assertFreeNames } from './preflight';
import { AgentPlatform, RemovablePlatform } from './request';
import { deleteVolumes, describeDeletion, listVolumes, printKept } from './volumes';

/**
 * Runs first, and once per state. Anything already on the engine belongs to another state, and is not touched
 * unless a confirmation names its network. A take-over removes the containers and the network, and keeps the
 * volumes for the new containers.
 *
 * The new state generates new passwords, a new Erlang cookie and a new backup key.
 * @throws AgentError if the engine already has objects of this deployment
 */
export async function begin(engine: Engine, { network, labels }: BeginInput, stack: string): Promise<void> {
  const containers = await listContainersByLabels(engine, labels);
  const [networks, volumes] = await Promise.all([listNetworks(engine, labels), listVolumes(engine, labels)]);
  const found = [
    formatCount(containers.length, 'container'),
    formatCount(networks.length, 'network'),
    formatCount(volumes.length, 'volume'),
  ].filter((each) => each !== '');
  if (found.length === 0) return;
  const entry = `${network}@${await identifyDeployment(engine, networks, volumes)}`;
  if (!listConfirmed('takeOver').includes(entry)) {
    if (containers.length + networks.length === 0) {
      throw new AgentError(
        `this Docker engine has the volumes ${volumes.join(', ')} of ${network}. ` +
          'A destroy has kept them, or they belong to another project: then give this stack another networkName. ' +
          `To start empty, delete their data: ${describeDeletion(volumes)}\n` +
          `To reuse it, with new passwords and a new backup key, ${adviseReuse(stack, entry)}`,
      );
    }
    throw new AgentError(
      `${found.join(', ')} of ${network} already exist on this Docker engine, and were not created from ` +
        'this Terraform state. ' +
        'If another project deployed them, deploy from there, or give this stack another networkName. ' +
        'If their state is lost, run npx cdktf-brokers adopt. To recreate them on the existing data, with ' +
        `new passwords and a new backup key, ${adviseContext(stack, 'takeOver', [entry])}, ` +
        `or deploy with ${CONFIRMATION_VARIABLES.takeOver}=${entry} in the environment`,
    );
  }
  const holder = containers.find(({ name, host }) => name === `${host}-${BACKUP_SIDECAR}`);
  const isCopied = listConfirmed('keyCopied').includes(entry);
  if (holder !== undefined && !isCopied) {
    throw new AgentError(
      `${holder.name} may have the last copy of the backup key, and backups cannot be read without it. ` +
        'Run npx cdktf-brokers adopt to keep the key. ' +
        `Or copy it with npx cdktf-brokers backup key, then ${adviseContext(stack, 'keyCopied', [entry])}, ` +
        `or repeat with ${CONFIRMATION_VARIABLES.keyCopied}=${entry}`,
    );
  }
  await removeContainers(engine, containers);
  for (const name of networks) await engine.require(['network', 'rm', name], 'its network cannot be removed');
  console.log(`${network}: taken over. Volumes kept: ${volumes.join(', ') || '(none)'}`);
}

/** Runs last in a destroy. Deletes the volumes, or says how a later state takes them over. */
export async function end(
  engine: Engine,
  { labels, deletesData }: RemovablePlatform,
  stack: string,
): Promise<void> {
  const network = labels[NETWORK_LABEL] ?? '';
  const volumes = await listVolumes(engine, labels);
  if (volumes.length === 0) return;
  if (deletesData) return deleteVolumes(engine, network, volumes);
  const entry = `${network}@${await identifyDeployment(engine, [], volumes)}`;
  printKept(network, volumes, adviseReuse(stack, entry));
}

function adviseReuse(stack: string, entry: string): string {
  return `${adviseContext(stack, 'takeOver', [entry])}, or deploy with ${CONFIRMATION_VARIABLES.takeOver}=${entry}`;
}

/**
 * Whether the deployment's network, if any, was created by this state or by an earlier release.
 * @throws AgentError if the engine does not respond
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

/**
 * Checks for a command that the containers `names`, where they exist, are those of this project.
 * @throws AgentError if they may be another's
 */
export async function assertOwnContainers(
  engine: Engine,
  { network, labels }: BeginInput,
  names: readonly string[],
): Promise<void> {
  const listing = [
    'network',
    'ls',
    '--no-trunc',
    ...labelFilters(labels),
    '--format',
    `{{.Label "${STATE_LABEL}"}} {{.ID}}`,
  ];
  const { code, stdout, stderr } = await engine.run(listing);
  if (code !== 0) {
    // A command that only reads reports such an engine itself.
    if (readInput().stateIds?.purpose === 'read') return;
    throw new AgentError(`the Docker engine does not answer: ${engineReason(stderr)}`);
  }
  await assertFreeNames(engine, { labels, hosts: names });
  const ids = stdout.split(/\s+/).filter(Boolean);
  if (ids.length > 0) assertOwned({ title: `${network} on this Docker engine`, ids });
}

/** Returns an id that a take-over changes, since that replaces the network. */
async function identifyDeployment(
  engine: Engine,
  networks: readonly string[],
  volumes: readonly string[],
): Promise<string> {
  const [kind, format, names] =
    networks.length > 0 ? ['network', '{{.Id}}', networks] : ['volume', '{{.Name}} {{.CreatedAt}}', volumes];
  const command = [kind, 'inspect', '--format', format, ...names.toSorted()];
  return shortDigest(
    names.length === 0 ? '' : await engine.require(command, 'the Docker engine does not answer'),
  );
}

async function listNetworks(engine: Engine, labels: AgentPlatform['labels']): Promise<readonly string[]> {
  const listing = ['network', 'ls', ...labelFilters(labels), '--format', '{{.Name}}'];
  const names = await engine.require(listing, 'the Docker engine does not answer');
  return names.split('\n').filter((name) => name !== '');
}

function formatCount(count: number, what: string): string {
  return count === 0 ? '' : `${count} ${what}${count === 1 ? '' : 's'}`;
}
