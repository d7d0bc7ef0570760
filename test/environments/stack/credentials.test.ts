import { App, TerraformStack } from 'cdktf';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { AlibabaCloudProvider } from '../../../lib/alicloud';
import { describeMissingCredentials } from '../../../lib/alicloud/agent/api/credential-variables';
import { needsCredentials } from '../../../lib/alicloud/provider/missing-credentials';
import { runApp } from '../../../lib/environments';
import { createTestFolder } from '../../written-stack';

describe('a stack on Alibaba Cloud', () => {
  const stack = new TerraformStack(new App(), 'prod');
  new AlibabaCloudProvider(stack, 'alicloud', { region: 'cn-beijing' });

  it.each([
    [{}, 'no Alibaba Cloud credentials were found: set ALICLOUD_ACCESS_KEY and ALICLOUD_SECRET_KEY'],
    [{ ALICLOUD_ACCESS_KEY: 'a', ALICLOUD_SECRET_KEY: '' }, 'got one: set ALICLOUD_SECRET_KEY'],
    [{ ALIBABA_CLOUD_ACCESS_KEY_SECRET: 'b' }, 'got one: set ALICLOUD_ACCESS_KEY'],
  ])('says what is missing from %j', (variables, message) => {
    expect(describeMissingCredentials(variables)).toContain(message);
  });

  it.each([
    { ALIBABA_CLOUD_ACCESS_KEY_ID: 'a', ALICLOUD_SECRET_KEY: 'b' },
    { ALICLOUD_PROFILE: 'ops' },
    { ALICLOUD_ECS_ROLE_NAME: 'deploy' },
  ])('accepts %j', (variables) => {
    expect(describeMissingCredentials(variables)).toBeUndefined();
  });

  it('accepts a profile in its provider', () => {
    const other = new TerraformStack(new App(), 'prod');
    new AlibabaCloudProvider(other, 'alicloud', { region: 'cn-beijing' }).profile = 'ops';
    expect([stack, other].map(needsCredentials)).toEqual([true, false]);
  });
});

it('runApp makes only the plan of a stack on Alibaba Cloud ask for credentials', () => {
  const folder = createTestFolder();
  vi.stubEnv('CDKTF_OUTDIR', folder);
  onTestFinished(() => {
    vi.unstubAllEnvs();
  });
  runApp(() => {
    const app = new App();
    new TerraformStack(app, 'local');
    new AlibabaCloudProvider(new TerraformStack(app, 'prod'), 'alicloud', { region: 'cn-beijing' });
    return app;
  });
  const asking = ['local', 'prod'].filter((name) =>
    readFileSync(join(folder, 'stacks', name, 'cdk.tf.json'), 'utf8').includes('cloud-credentials'),
  );
  expect(asking).toEqual(['prod']);
});
