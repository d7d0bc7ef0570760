/** Checks the Docker engine that a server has, or that a deploy would install. */
import { failure, ok, Verdict, warning } from '../../../rollout/agent/findings';
import { installCommands } from './docker-commands';
import { isTooOld, MIN_DOCKER_VERSION } from './docker-offer';
import type { Server } from './server';

export function docker({ facts, offer }: Server): readonly Verdict[] {
  const [version, client] = facts.docker;
  const install = (text: string): Verdict[] => [failure(text, installCommands(facts, MIN_DOCKER_VERSION))];
  if (version === undefined) {
    if (offer === undefined) return install('is missing, and no package source of the machine offers it');
    const packages = offer.packages.join(', ');
    return isTooOld(offer.version)
      ? install(`is missing, and the package ${packages} has Docker ${offer.version}, which is too old`)
      : [ok(`is offered by a package source: the deploy installs ${packages} (Docker ${offer.version})`)];
  }
  if (version === 'podman') return install('the docker command runs Podman, which is not supported');
  if (version === 'silent') {
    const fix = client?.startsWith('/usr/local/')
      ? `ln -s ${client} /usr/bin/docker`
      : 'systemctl enable --now docker. The snap and rootless Docker are not supported';
    return [failure('docker.service does not answer /usr/bin/docker on /run/docker.sock', fix)];
  }
  if (isTooOld(version)) return install(`Docker ${version} is too old`);
  if (!facts.remapsUsers) return [ok(`Docker ${version}`)];
  // With --userns=host, the files of an image would still belong to the remapped users.
  return [
    failure(
      `Docker ${version} has userns-remap, which does not allow the host's network`,
      'remove userns-remap from /etc/docker/daemon.json and restart Docker, or use another machine. Docker then hides the images and containers that it has now',
    ),
  ];
}

/** Warns about a journal that loses the output of the containers. */
export function logs({ facts: { journal } }: Server): readonly Verdict[] {
  if (journal === undefined) return [];
  const persist = 'set Storage=persistent in /etc/systemd/journald.conf, and restart systemd-journald';
  const loss = journal === 'none' ? 'keeps nothing, so logs shows nothing' : 'is lost at each reboot';
  return [warning(`the journal ${loss}`, persist)];
}
