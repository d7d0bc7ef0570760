import { App, Lazy, TerraformStack } from 'cdktf';
import {
  closeSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ValidationError } from '../../lib/core/model/errors';
import { TerraformData } from '../../lib/core/terraform/blocks/terraform-data';
import { allowProviderMirrors } from '../../lib/core/terraform/providers/provider-lock';
import { sentenceOf, synthesise } from '../../lib/environments/stack/synthesis';

let folder: string;
let variables: NodeJS.ProcessEnv;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'brokers-synthesis-'));
  variables = { CDKTF_OUTDIR: join(folder, 'out') };
});
afterEach(() => {
  rmSync(folder, { recursive: true });
});

/** A stack with a string, or with an error that is thrown while it is resolved. */
function appWith(text: () => string): () => App {
  return () => {
    const app = new App({ outdir: variables['CDKTF_OUTDIR'] ?? '' });
    const input = Lazy.stringValue({ produce: text });
    new TerraformData(new TerraformStack(app, 'stack'), 'data', { input });
    return app;
  };
}

/** The message that the user sees when `action` fails. */
function told(action: () => void): string | undefined {
  try {
    action();
  } catch (error) {
    return sentenceOf(error);
  }
  throw new Error('it did not fail');
}

describe('a synthesis', () => {
  it('never shows partly written files to a reader of the previous ones', () => {
    synthesise(
      variables,
      appWith(() => 'former'),
    );
    const path = join(folder, 'out/stacks/stack/cdk.tf.json');
    mkdirSync(join(folder, 'out/stacks/stack/.terraform'));
    const reader = openSync(path, 'r');
    synthesise(
      variables,
      appWith(() => 'later'),
    );
    expect(readFileSync(reader, 'utf8')).toContain('former');
    closeSync(reader);
    expect(readFileSync(path, 'utf8')).toContain('later');
    expect(existsSync(join(folder, 'out/stacks/stack/.terraform'))).toBe(true);
    expect(readdirSync(join(folder, 'out')).sort()).toEqual(['manifest.json', 'stacks']);
  });

  it('prepares the lock file for a mirror, and keeps what Terraform has locked', () => {
    vi.stubEnv('TF_CLI_ARGS_init', '-plugin-dir=/providers');
    onTestFinished(() => void vi.unstubAllEnvs());
    const create = (): App => {
      const app = new App({ outdir: variables['CDKTF_OUTDIR'] ?? '' });
      const stack = new TerraformStack(app, 'stack');
      stack.addOverride('terraform.required_providers.docker.source', 'kreuzwerker/docker');
      allowProviderMirrors(stack);
      return app;
    };
    const path = join(folder, 'out/stacks/stack/.terraform.lock.hcl');
    const provider = 'provider "registry.terraform.io/kreuzwerker/docker"';
    synthesise(variables, create);
    expect(readFileSync(path, 'utf8')).toContain(provider);
    const comment = readFileSync(path, 'utf8');
    const locked = `${provider} {\n  version = "4.2.0"\n}\n`;
    writeFileSync(path, locked);
    synthesise(variables, create);
    expect(readFileSync(path, 'utf8')).toBe(locked);
    vi.stubEnv('TF_CLI_ARGS_init', '').stubEnv('TF_CLI_CONFIG_FILE', '/dev/null');
    writeFileSync(path, comment + locked);
    synthesise(variables, create);
    expect(readFileSync(path, 'utf8')).toBe(locked);
  });

  it('that fails late reports one sentence', () => {
    const rejected = appWith(() => {
      throw new ValidationError('mq', 'nodes must be odd, got 4: use 5');
    });
    expect(
      told(() => {
        synthesise(variables, rejected);
      }),
    ).toMatch(/^mq: nodes must be odd, got 4: use 5\n +at .*synthesis\.test\.ts/);
    const invalid = (): App => {
      const app = appWith(() => '')();
      app.node.findChild('stack').node.addValidation({ validate: () => ['nodes must be odd', 'and few'] });
      return app;
    };
    expect(
      told(() => {
        synthesise(variables, invalid);
      }),
    ).toBe('nodes must be odd\nand few');
  });

  it('writes to the outdir of an app that has its own, and nowhere else', () => {
    const outdir = join(folder, 'own');
    synthesise(variables, () => {
      const app = new App({ outdir });
      new TerraformData(new TerraformStack(app, 'stack'), 'data', { input: 'text' });
      return app;
    });
    expect(readFileSync(join(outdir, 'stacks/stack/cdk.tf.json'), 'utf8')).toContain('text');
    expect(readdirSync(folder)).toEqual(['own']);
  });

  it('mentions permissions only when they are the cause', () => {
    const missing = join(folder, 'ca.pem');
    expect(told(() => readFileSync(missing))).toBe(`ENOENT: no such file or directory, open '${missing}'`);
    const denied = Object.assign(new Error("EACCES: permission denied, mkdir 'out'"), {
      code: 'EACCES',
      syscall: 'mkdir',
      path: 'out',
    });
    expect(sentenceOf(denied)).toMatch(/'out': this user needs permission to access it$/);
  });

  it('names the folder that it cannot write to', () => {
    writeFileSync(join(folder, 'file'), '');
    variables = { CDKTF_OUTDIR: join(folder, 'file/out') };
    expect(
      told(() => {
        synthesise(
          variables,
          appWith(() => ''),
        );
      }),
    ).toMatch(/^ENOTDIR: .*file\/out'?$/);
    expect(sentenceOf(new TypeError('a fault of ours'))).toBeUndefined();
  });
});
