// In the soak tests, a life cycle begins with a deployment of the previous release.
import { join } from 'node:path';
import { expect } from 'vitest';
import { ROOT } from '../../../scripts/load';
import { startsDuring } from '../support/containers';
import { DeployedRow } from './deployed-row';

export const PREVIOUS_RELEASE = '19938ff6';

/** The context that its `init` wrote. With it, containers already have no-new-privileges. */
export const PREVIOUS_FLAGS = {
  'cdktf-brokers:namesFromPaths': true,
  'cdktf-brokers:noNewPrivileges': true,
  'cdktf-brokers:planChecksHosts': true,
};

/**
 * Deploys this release over an earlier one on Docker, under traffic.
 * @returns the containers that were restarted
 */
export async function expectUpgrade(cluster: DeployedRow): Promise<readonly string[]> {
  const printed = cluster.transcript.length;
  cluster.use(join(ROOT, 'dist/test/e2e/app.js'), 'contract');
  const containers = await cluster.leftovers();
  const started = await cluster.underTraffic('an upgrade', () =>
    startsDuring(containers, () => cluster.mustApply()),
  );
  expect(started).toEqual([...new Set(started)]);
  expect(cluster.transcript.slice(printed)).not.toMatch(
    /docker_(network|volume)\.\S+: (Creating|Destroying)/,
  );
  await cluster.succeeds('status');
  await cluster.expectEmptyPlan();
  return started;
}
