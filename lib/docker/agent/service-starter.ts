import { Engine } from '../../rollout/agent/engine';
import { holderName, starterName } from './container-name';
import { provideWatcher } from './engine-watcher';
import { GROUP_LABEL, HOST_LABEL } from './labels';
import { AgentGroup } from './request';

/**
 * Restarts services after an engine restart. Before release 29, the engine starts all containers at once.
 * It leaves a container down if the holder of its network does not run yet.
 * A failed start leaves an error in the container's state, and `docker stop` leaves none.
 */
const START_SERVICES = String.raw`
for (1 .. 120) {
  for my $id (watched('created', 'exited')) {
    ask('POST', "$id/start") if has_error(ask('GET', "$id/json"));
  }
  sleep 1;
}
sleep 86400 while 1;`;

/**
 * Creates a watcher that restarts, with the engine, the services that share a host's address.
 * Does nothing if no host has a holder.
 */
export async function provideStarter(engine: Engine, group: AgentGroup): Promise<void> {
  if (group.hosts.every((host) => holderName(host) === undefined)) return;
  await provideWatcher(engine, {
    name: starterName(group.name),
    image: group.hosts[0]?.services[0]?.settings.image ?? '',
    labels: { ...group.labels, [GROUP_LABEL]: group.name },
    script: START_SERVICES,
    watchedLabel: HOST_LABEL,
    warning: `${group.name}: services may stay down after a restart of the engine: deploy again then`,
  });
}
