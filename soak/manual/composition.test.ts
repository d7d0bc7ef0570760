// Deploys the TypeScript of docs/composition.md on Docker.
import { afterAll, expect, it } from 'vitest';
import { containers } from '../../test/e2e/support/containers';
import { succeeding } from '../../test/e2e/support/first-project';
import { PageDeployment, WAIT } from './page-deployment';

const deployment = new PageDeployment('e2e-composed', '172.26.186.0/24');
const JOBS = [1, 2, 3].map((number) => `e2e-composed-jobs-${number}`);

afterAll(() => deployment.remove());

it('moves a cluster into another scope without a restart', async () => {
  const beforeTheMove = (text: string): string =>
    text.replace(/^brokers\.recordMoves.*$/m, '').replace("(messaging, 'jobs'", "(stack, 'jobs'");
  expect(await deployment.deployPage('composition', beforeTheMove)).toContain('jobs is healthy');
  const started = await containers(JOBS);
  expect(await deployment.deployPage('composition')).toContain('jobs is healthy');
  expect(await containers(JOBS)).toEqual(started);
});

it("declares a queue, its binding and its consumer from an application's stack", async () => {
  await succeeding(deployment.cdktf('deploy', '*', '--auto-approve', '--skip-provider-lock'));
  const list = (...words: readonly string[]): Promise<string> =>
    deployment.cli('rabbitmq', 'rabbitmqctl', ...words);
  await expect
    .poll(() => list('list_bindings'), WAIT)
    .toMatch(/^shop\s+exchange\s+invoices\s+queue\s+order\.paid/m);
  expect(await list('list_user_permissions', 'billing')).toContain('invoices');
});
