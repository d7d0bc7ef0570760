import { NO_NEW_PRIVILEGES } from '../../core/node/container-options';
import { AgentError } from '../../rollout/agent/agent-error';
import { Engine, engineReason } from '../../rollout/agent/engine/engine';
import { unfinishedName } from './container-name';
import { GROUP_LABEL } from './labels';
import { AgentGroup, AgentPlatform } from './request';

/**
 * Creates a marker container, runs the roll-out `work`, and removes the marker on success. The marker shows
 * the next plan that a killed deploy left work unfinished.
 * @param work receives whether an earlier roll-out was interrupted
 * @throws AgentError if the marker cannot be created, and whatever `work` throws
 */
export function runRollOutWithMarker(
  engine: Engine,
  group: AgentGroup,
  work: (resumed: boolean) => Promise<void>,
): Promise<void> {
  return runWithUnfinishedMarker(
    engine,
    { ...group, image: group.hosts[0]?.services[0]?.settings.image ?? '' },
    work,
  );
}

/** Like `runRollOutWithMarker`, for containers that are not hosts. The marker is created from `image`. */
export async function runWithUnfinishedMarker(
  engine: Engine,
  group: AgentPlatform & { readonly name: string; readonly image: string },
  work: (resumed: boolean) => Promise<void>,
): Promise<void> {
  const name = unfinishedName(group.name);
  const labels = Object.entries({ ...group.labels, [GROUP_LABEL]: group.name });
  const made = await engine.run([
    ...['create', `--name=${name}`, '--network=none', '--pull=never', '--entrypoint=true'],
    `--security-opt=${NO_NEW_PRIVILEGES}`,
    ...labels.map(([label, value]) => `--label=${label}=${value}`),
    group.image,
  ]);
  const resumed = made.code !== 0 && (await engine.has(name));
  if (made.code !== 0 && !resumed)
    throw new AgentError(
      `the marker container of the roll-out cannot be created: ${engineReason(made.stderr)}`,
    );
  await work(resumed);
  await engine.require(
    ['rm', '--force', '--volumes', name],
    'the marker container of the roll-out cannot be removed',
  );
}
