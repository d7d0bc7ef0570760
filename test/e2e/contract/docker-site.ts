import { must } from '../../../scripts/command';
import { addressOf } from '../checker/network-cut';
import { containers } from '../support/containers';
import { Product } from './rows';
import { logsOf } from './secrets';
import { ISite } from './site';
import { IS_SOAK } from './step';

/** Finds the container whose network namespace the services and sidecars of a host share. */
async function networkOwnerOf(container: string): Promise<string> {
  const mode = await must('docker', 'inspect', '--format={{.HostConfig.NetworkMode}}', container);
  return /^container:(.+)/.exec(mode)?.[1] ?? container;
}

/** The test site for a product on the local Docker engine. */
export function dockerSite(product: Product, subnet: string, series?: string): ISite {
  const prefix = `e2e-${IS_SOAK ? 'upgrade' : 'contract'}-${product}`;
  return {
    place: { prefix, subnet, ...(series !== undefined && { series }) },
    serverOf: async (name) => ({
      address: await addressOf(await networkOwnerOf(name)),
      exec: (...words) => must('docker', 'exec', name, ...words),
    }),
    stop: (name) => must('docker', 'stop', name),
    restartsOf: containers,
    publicTexts: async (servers) => {
      const listed = await must('docker', 'ps', '--all', `--filter=name=^${prefix}-`, '--format={{.Names}}');
      const names = listed.split('\n');
      const tops = await Promise.all(servers.map((server) => must('docker', 'top', server)));
      return [
        { place: 'logs', text: await logsOf(names), sign: ':' },
        { place: 'docker inspect', text: await must('docker', 'inspect', ...names), sign: '"Env"' },
        { place: 'docker top', text: tops.join('\n'), sign: 'PID' },
      ];
    },
    leftovers: (deployment) => deployment.leftovers(),
  };
}
