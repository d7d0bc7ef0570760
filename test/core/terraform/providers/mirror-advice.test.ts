import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { EXTERNAL_PROVIDER } from '../../../../lib/core/model/deployment/required-providers';
import { Terraform } from '../../../../lib/core/terraform/cli/terraform';

it.each([
  ['a provider that it cannot get', { required_providers: { external: EXTERNAL_PROVIDER } }, true],
  ['another cause', { required_version: '< 1' }, false],
])('a command whose terraform init fails for %s', async (_, terraform, advisesMirror) => {
  const folder = mkdtempSync(join(tmpdir(), 'mirror-advice-'));
  onTestFinished(() => {
    rmSync(folder, { recursive: true });
  });
  writeFileSync(join(folder, 'cdk.tf.json'), JSON.stringify({ terraform }));
  // Terraform looks only in this folder, which has no provider.
  const variables = {
    TF_CLI_ARGS_init: '-plugin-dir=.',
    TF_CLI_CONFIG_FILE: '/dev/null',
    CHECKPOINT_DISABLE: '1',
  };
  const error = await Terraform.initialise(folder, variables).then(String, String);
  expect(error).toContain('init failed');
  expect(error.includes('network_mirror')).toBe(advisesMirror);
});
