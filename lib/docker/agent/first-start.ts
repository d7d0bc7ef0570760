import { Engine, pause } from '../../rollout/agent/engine/engine';
import { RollOutError } from '../../rollout/rules/control';
import { createMissing, labelFilters, listContainersByLabels } from './docker-hosts';
import { STATE_LABEL } from './labels';
import { AgentGroup } from './request';
import { provideVolumes } from './volumes';

/** How long to wait for the network. After that, the roll-out creates the containers. */
const NETWORK_SECONDS = 10;
const POLL_MILLISECONDS = 100;

/**
 * Creates a group's first containers in parallel, as soon as the network exists. Does not wait for them to be
 * healthy. Leaves failures to the roll-out, which retries and explains them. Does nothing while groups
 * outside `declared` have containers, which may hold the same names and addresses.
 */
export async function startFirst(
  engine: Engine,
  group: AgentGroup,
  declared: readonly string[],
  state: string,
): Promise<void> {
  if (group.rollOut?.startsLast === true) return;
  const found = await listContainersByLabels(engine, group.labels);
  if (found.some((each) => each.group === group.name || !declared.includes(each.group))) return;
  if (!(await hasNetwork(engine, group, state))) return;
  try {
    const kept = await provideVolumes(engine, group);
    if (kept.length > 0) console.log(`${group.name}: reusing the data in the volumes ${kept.join(', ')}`);
    await createMissing(engine, group);
  } catch (error) {
    if (!(error instanceof RollOutError)) throw error;
    console.log(`${error.message} (the roll-out will retry)`);
  }
}

/** Waits for our network and returns whether it appeared. Ignores one of the same name from another state. */
async function hasNetwork(engine: Engine, { network, labels }: AgentGroup, state: string): Promise<boolean> {
  const deadline = Date.now() + NETWORK_SECONDS * 1000;
  const format = `{{.Name}} {{.Label "${STATE_LABEL}"}}`;
  for (;;) {
    const { stdout } = await engine.run(['network', 'ls', ...labelFilters(labels), '--format', format]);
    const found = stdout.split('\n');
    // A network of an earlier release has no state label.
    if ([`${network} ${state}`, `${network} `].some((own) => found.includes(own))) return true;
    if (Date.now() > deadline) return false;
    await pause(POLL_MILLISECONDS);
  }
}
