/** The operations that several products share. */
import { Hosts } from '../../test/e2e/recovery/hosts';
import { containers } from '../../test/e2e/support/containers';
import { BenchError } from '../command';
import { Cluster } from './cluster';
import { Operation } from './product';
import { CLUSTER } from './program';
import { ROLLING_CHANGE } from './results';

/** The host that fails. With RocketMQ, it is the one that has a broker of both groups. */
export const FAILING_HOST = `${CLUSTER}-2`;

/** @param propsOf returns options that restart every server, and differ for each `revision` */
export function createRollingChange(cluster: Cluster, propsOf: (revision: number) => object): Operation {
  let revision = 0;
  return {
    name: ROLLING_CHANGE,
    run: async () => {
      const started = Date.now();
      await cluster.deploy(propsOf(++revision));
      const servers = await containers(await cluster.listServers());
      if (servers.some(({ startedAt }) => startedAt < started))
        throw new BenchError('the change did not restart every server');
    },
  };
}

/** @param awaitReplicas waits for the replicas that may still be behind when `status` succeeds */
export function createDiskLoss(
  cluster: Cluster,
  hosts: Hosts,
  awaitReplicas?: () => Promise<unknown>,
): Operation {
  return {
    name: 'lost disk',
    run: async () => {
      await hosts.kill(FAILING_HOST);
      await hosts.emptyDisk(FAILING_HOST);
      await hosts.start([FAILING_HOST]);
      await cluster.awaitHealthy();
      await awaitReplicas?.();
    },
  };
}
