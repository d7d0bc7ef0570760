import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { findExecutable } from '../../lib/core/terraform/cli/executable';
import { must } from '../../scripts/command';
import { ROOT } from '../../scripts/load';
import type { DefaultsSettings } from './apps/defaults';
import { Deployment } from './support/deployment';

const NETWORK = 'e2e-engine-id-network';
const deployment = new Deployment<DefaultsSettings>({
  prefix: 'e2e-engine-id',
  subnet: '172.31.96.0/24',
  image: 'unused',
  clusters: {},
  platform: {},
});

afterAll(() => deployment.remove());

/** Makes the engine look like another one: it has another id, and not the network. */
async function changeEngine(): Promise<void> {
  const folder = join(deployment.directory, 'bin');
  const script = `#!/bin/sh\n[ "$*" != 'info --format {{.ID}}' ] || exec echo other\nexec '${findExecutable('docker')}' "$@"\n`;
  mkdirSync(folder);
  writeFileSync(join(folder, 'docker'), script, { mode: 0o755 });
  deployment.environment['PATH'] = `${folder}:${process.env['PATH']}`;
  await must('docker', 'network', 'rm', NETWORK);
}

it('a deploy and a destroy on another engine fail, until the entry of their error is confirmed', async () => {
  deployment.use(join(ROOT, 'dist/test/e2e/apps/defaults.js'));
  // The plan then asks Terraform for the state, as with a remote backend.
  deployment.environment['TF_WORKSPACE'] = 'other';
  await deployment.mustApply();
  await changeEngine();
  let entry: string | undefined;
  for (const run of [() => deployment.applyDestroy(), () => deployment.applyBesideLeftovers()]) {
    const { code, output } = await run();
    expect(output.replace(/\s+/g, ' ')).toContain('Stack local was deployed on another Docker engine');
    expect([code, await deployment.leftovers()]).toEqual([1, []]);
    entry = /BROKERS_WITHOUT=(\S+)/.exec(output)?.[1];
  }
  deployment.environment['BROKERS_WITHOUT'] = entry;
  await deployment.mustApply();
  expect(await deployment.leftovers()).toEqual([NETWORK]);
  deployment.environment['BROKERS_WITHOUT'] = '';
  expect((await deployment.plan()).output).toContain('No changes.');
});
