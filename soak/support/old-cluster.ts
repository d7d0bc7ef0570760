import { copyFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must, run } from '../../scripts/command';
import { provideBase } from '../../test/e2e/support/test-images';
import { load, ROOT } from '../../scripts/load';
import { Broker } from '../../test/parsers/rabbitmq-broker';

const RELEASE = '3.13.7';
const BUILT = `cdktf-brokers-test/rabbitmq:${RELEASE}`;

/** A host of the old cluster. */
export interface OldHost {
  readonly name: string;
  readonly address: string;
}

/** Starts RabbitMQ 3.13 in plain containers, as someone would by hand. They wait for each other. */
export async function startOldCluster(network: string, hosts: readonly OldHost[]): Promise<Broker[]> {
  const image = await provideOldImage();
  const settings = [
    'cluster_formation.peer_discovery_backend = classic_config',
    ...hosts.map(({ name }, index) => `cluster_formation.classic_config.nodes.${index + 1} = rabbit@${name}`),
    'cluster_formation.discovery_retry_limit = 600',
    'log.console = true',
  ];
  const files = {
    '/etc/rabbitmq/rabbitmq.conf': `${settings.join('\n')}\n`,
    '/etc/rabbitmq/enabled_plugins': '[rabbitmq_federation, rabbitmq_management].\n',
  };
  // Otherwise all brokers on an engine would bind their first scheduler to the same CPU core.
  const environment = [`--env=RABBITMQ_ERLANG_COOKIE=${network}`, '--env=RABBITMQ_SCHEDULER_BIND_TYPE=u'];
  return Promise.all(
    hosts.map(({ name, address }) => {
      const options = [`--name=${name}`, `--network=${network}`, `--ip=${address}`, ...environment];
      return Broker.start(name, files, options, image);
    }),
  );
}

/** Removes the hosts and their network, if they exist. */
export async function removeOldCluster(network: string, hosts: readonly OldHost[]): Promise<void> {
  await run('docker', ['rm', '--force', '--volumes', ...hosts.map(({ name }) => name)]);
  await run('docker', ['network', 'rm', network]);
}

/** Uses the official image if a registry is reachable. Otherwise builds one, which needs `micromamba`. */
async function provideOldImage(): Promise<string> {
  if ((await run('docker', ['image', 'inspect', BUILT])).code === 0) return BUILT;
  if ((await run('docker', ['pull', `rabbitmq:${RELEASE}`])).code === 0) return `rabbitmq:${RELEASE}`;
  await buildOldImage();
  return BUILT;
}

async function buildOldImage(): Promise<void> {
  const { which } = await load<{ which: (program: string) => string | undefined }>('command');
  if (which('micromamba') === undefined)
    throw new Error(`Without a registry, RabbitMQ ${RELEASE} comes from conda-forge: install micromamba.`);
  const base = await provideBase('trixie');
  const context = mkdtempSync(join(tmpdir(), 'old-broker-'));
  try {
    const place = [`--prefix=${join(context, 'conda')}`, '--relocate-prefix=/opt/conda', '--always-copy'];
    const source = ['--override-channels', '--channel=conda-forge', `rabbitmq-server=${RELEASE}`];
    await must('micromamba', 'create', '--yes', ...place, ...source);
    copyFileSync(join(ROOT, 'soak/support/old-broker-image/Dockerfile'), join(context, 'Dockerfile'));
    const build = ['docker', 'build', '--force-rm', `--build-arg=BASE=${base}`, `--tag=${BUILT}`, context];
    await must('env', 'DOCKER_BUILDKIT=0', ...build);
  } finally {
    rmSync(context, { recursive: true });
  }
}
