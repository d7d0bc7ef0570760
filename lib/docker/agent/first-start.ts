import { RollOutError } from '../../rollout/rules/control';
import { createMissing, labelFilters, labelled } from './docker-hosts';
import { Engine, pause } from '../../rollout/agent/engine';
import { STATE_LABEL } from './labels';
import { AgentGroup } from './request';

/** How long the engine may take to make a network. What has not been started by then is made by the roll-out. */
const NETWORK_SECONDS = 10;
const POLL_MILLISECONDS = 100;

/**
 * Makes the containers of a group that has none, side by side, as soon as the engine has its network, and waits for none of them to
 * serve. What fails is left to the roll-out, which makes it anew and tells why it cannot. Does nothing on an engine with containers
 * of groups other than `declared`: those may have the names and the addresses until they are removed.
 */
export async function startFirst(
  engine: Engine,
  group: AgentGroup,
  declared: readonly string[],
  state: string,
): Promise<void> {
  const found = await labelled(engine, group.labels);
  if (found.some((each) => each.group === group.name || !declared.includes(each.group))) return;
  if (!(await hasNetwork(engine, group, state))) return;
  try {
    await createMissing(engine, group);
  } catch (error) {
    if (!(error instanceof RollOutError)) throw error;
    console.log(`${error.message} (tried again by the roll-out)`);
  }
}

/** Whether the network is there, or comes in time. One of somebody else, or of another state, of the same name, is not ours. */
async function hasNetwork(engine: Engine, { network, labels }: AgentGroup, state: string): Promise<boolean> {
  const deadline = Date.now() + NETWORK_SECONDS * 1000;
  const format = `{{.Name}} {{.Label "${STATE_LABEL}"}}`;
  for (;;) {
    const { stdout } = await engine.run(['network', 'ls', ...labelFilters(labels), '--format', format]);
    const found = stdout.split('\n');
    // One of a former version of this library has no state.
    if ([`${network} ${state}`, `${network} `].some((own) => found.includes(own))) return true;
    if (Date.now() > deadline) return false;
    await pause(POLL_MILLISECONDS);
  }
}
