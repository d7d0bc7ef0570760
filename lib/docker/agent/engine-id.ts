/** Ties a deployment to its engine. On another one, Terraform would create everything again, or forget it. */
import { adviseContext, CONFIRMATION_VARIABLES } from '../../core/model/deployment/confirmation';
import { shortDigest } from '../../core/model/text/digest';
import { instancesIn, StateResource } from '../../core/terraform/cli/state-file';
import { Engine } from '../../rollout/agent/engine/engine';
import { labelFilters } from './docker-hosts';
import { StateCheck } from './input';

const ANSWER_SECONDS = 20;

/**
 * Returns the id that the state is to record. An engine that does not answer is left for the provider or the
 * first step of the deploy to report.
 * @param confirmed the entries of the confirmation `without`
 * @throws Error if the state was deployed on another engine
 */
export async function identifyEngine(
  engine: Engine,
  { stack, labels, network, record }: StateCheck & { readonly stack: string },
  state: readonly StateResource[],
  confirmed: readonly string[],
): Promise<string> {
  const ask = async (...args: readonly string[]): Promise<string> => {
    const answer = await engine.run(args, undefined, ANSWER_SECONDS).catch(() => undefined);
    return answer?.code === 0 ? answer.stdout.trim() : '';
  };
  const recorded = (instancesIn(state, record)[0]?.attributes.input?.value ?? '') as string;
  const id = await ask('info', '--format', '{{.ID}}');
  if (id === '' || id === recorded) return recorded;
  const networkId = state.find(({ type, name }) => type === 'docker_network' && name === network)
    ?.instances[0]?.attributes.id;
  if (recorded === '' && networkId === undefined) return id;
  // An engine can get a new id and keep its objects.
  if (networkId !== undefined && (await ask('network', 'inspect', networkId)) !== '') return id;
  // A state without a record knows its engine only by these.
  if (recorded === '' && (await ask('volume', 'ls', '--quiet', ...labelFilters(labels))) !== '') return id;
  const entry = `engine@${shortDigest(recorded || String(networkId))}`;
  if (confirmed.includes(entry)) return id;
  throw new Error(
    `Stack ${stack} was deployed on another Docker engine than this one, ${await ask('info', '--format', '{{.Name}}')}. ` +
      'Its containers and data are not here, so nothing was changed. ' +
      "Go back to that engine with docker context use, DOCKER_HOST or the platform's option engine. " +
      'If it is gone, e.g. because Docker was reinstalled, ' +
      `${adviseContext(stack, 'without', [entry])}, or repeat with ${CONFIRMATION_VARIABLES.without}=${entry}`,
  );
}
