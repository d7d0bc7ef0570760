import { App, TerraformStack } from 'cdktf';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DockerPlatform, ValkeyReplication } from '../../../../lib';
import { AlibabaCloudProvider } from '../../../../lib/alicloud';
import { lockFileFor, TerraformSettings } from '../../../../lib/core/terraform/providers/provider-lock';

const DOCKER: TerraformSettings = { required_providers: { docker: { source: 'kreuzwerker/docker' } } };
const lockOf = (address: string): string => `provider "${address}" {\n  version = "4.2.0"\n}\n`;
const mentioned = (text: string): readonly string[] => text.match(/(?<=^provider ").*(?=")/gm) ?? [];

describe('the lock file of a stack', () => {
  it.each([
    ['docker', 'kreuzwerker/docker', 'registry.terraform.io/kreuzwerker/docker'],
    ['alicloud', 'registry.terraform.io/aliyun/alicloud', 'registry.terraform.io/aliyun/alicloud'],
    ['own', 'example.com/ops/own', 'example.com/ops/own'],
    ['random', 'random', 'registry.terraform.io/hashicorp/random'],
  ])('mentions %s in a comment, by the address that CDKTF looks for', (name, source, address) => {
    const text = lockFileFor({ required_providers: { [name]: { source } } }, '');
    expect(text).toMatch(/^\/\*[^*]*\*\/\n$/);
    expect(mentioned(text)).toEqual([address]);
  });

  it('stays as Terraform has written it', () => {
    const text = lockOf('registry.terraform.io/kreuzwerker/docker');
    expect(lockFileFor(DOCKER, text)).toBe(text);
  });

  it('keeps what OpenTofu has locked, and gets the comment once', () => {
    const locked = lockOf('registry.opentofu.org/kreuzwerker/docker');
    const text = lockFileFor(DOCKER, locked);
    expect(text.split('*/\n')).toEqual([expect.stringContaining('registry.terraform.io'), locked]);
    expect(lockFileFor(DOCKER, text)).toBe(text);
  });

  it.each([{}, { ...DOCKER, cloud: {} }, { ...DOCKER, backend: { remote: {} } }])(
    'is not written without providers, or for remote runs: %j',
    (settings) => {
      expect(lockFileFor(settings, '')).toBe('');
    },
  );

  it('is written for a cluster and for the cloud provider alone, while there is a mirror', () => {
    vi.stubEnv('TF_CLI_ARGS_init', '-plugin-dir=/providers');
    onTestFinished(() => void vi.unstubAllEnvs());
    const outdir = mkdtempSync(join(tmpdir(), 'lock-'));
    onTestFinished(() => {
      rmSync(outdir, { recursive: true });
    });
    const app = new App({ outdir });
    const local = new TerraformStack(app, 'local');
    new ValkeyReplication(local, 'cache', { platform: new DockerPlatform(local, 'docker') });
    new AlibabaCloudProvider(new TerraformStack(app, 'cloud'), 'provider', { region: 'cn-hangzhou' });
    app.synth();
    const locks = ['local', 'cloud'].map((name) => join(outdir, 'stacks', name, '.terraform.lock.hcl'));
    expect(locks.map((path) => mentioned(readFileSync(path, 'utf8')))).toEqual([
      ['registry.terraform.io/kreuzwerker/docker', 'registry.terraform.io/hashicorp/external'],
      ['registry.terraform.io/aliyun/alicloud', 'registry.terraform.io/hashicorp/external'],
    ]);
    vi.stubEnv('TF_CLI_ARGS_init', '').stubEnv('TF_CLI_CONFIG_FILE', '/dev/null');
    app.synth();
    expect(locks.filter(existsSync)).toEqual([]);
  });
});
