import { execFileSync, spawnSync, SpawnSyncReturns } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { parse } from 'yaml';
import { POLICY_PROVIDER_RELEASE } from '../../../lib/alicloud/agent/permissions/resource-actions';
import { codeOf, ROOT, sectionsOf } from '../../docs/repository';

const PTY = '@cdktf/node-pty-prebuilt-multiarch';
const REPLACEMENT = 'npm:@lydell/node-pty@1.1.0';
const NODE_OPTIONS = '--max-old-space-size=4096 --no-experimental-webstorage';
const NPM = execFileSync('sh', ['-c', 'command -v npm'], { encoding: 'utf8' }).trim();
/** Records `npm install` instead of running it. Passes other commands to the real npm. */
const FAKE_NPM = `#!/bin/sh
[ "$1" = install ] || exec '${NPM}' "$@"
echo "$*" >>"$HOME/installs"
`;

/** Files of a cdktf-cli that runs `program`. */
function tools(program: string, version = '0.21.0'): Readonly<Record<string, string>> {
  return {
    'node_modules/cdktf-cli/package.json': JSON.stringify({ version }),
    'node_modules/cdktf-cli/bundle/bin/cdktf': program,
  };
}
const STARTS_AFTER_INSTALL = "require('node:fs').statSync(`${process.env.HOME}/installs`)";

/** A project with `files`, and an empty folder `infra` in it. Only `programs` and npm are on the PATH. */
class Folder {
  public readonly root = realpathSync(mkdtempSync(join(tmpdir(), `init-${randomUUID()}-`)));

  public constructor(files: Readonly<Record<string, string>>, programs = ['terraform']) {
    const bin = Object.fromEntries(programs.map((name) => [`bin/${name}`, '#!/bin/sh\n']));
    for (const [path, text] of Object.entries({
      'package.json': '{}',
      'bin/npm': FAKE_NPM,
      ...bin,
      ...files,
    })) {
      mkdirSync(dirname(join(this.root, path)), { recursive: true });
      writeFileSync(join(this.root, path), text, { mode: 0o755 });
    }
    symlinkSync(process.execPath, join(this.root, 'bin/node'));
    mkdirSync(join(this.root, 'infra'), { recursive: true });
    onTestFinished(() => {
      rmSync(this.root, { recursive: true });
    });
  }

  public init(...words: readonly string[]): SpawnSyncReturns<string> {
    return spawnSync(process.execPath, [join(ROOT, 'dist/lib/command/main.js'), 'init', ...words], {
      cwd: join(this.root, 'infra'),
      env: { HOME: this.root, PATH: join(this.root, 'bin'), npm_config_update_notifier: 'false' },
      encoding: 'utf8',
    });
  }

  /** Makes this checkout the installed package. */
  public link(): void {
    symlinkSync(ROOT, join(this.root, 'node_modules/cdktf-brokers'));
    symlinkSync(join(ROOT, 'node_modules/cdktf'), join(this.root, 'node_modules/cdktf'));
  }

  /** Runs the app of `cdktf.json`. */
  public synthesise(): SpawnSyncReturns<string> {
    return spawnSync((JSON.parse(this.read('infra/cdktf.json')) as { readonly app: string }).app, {
      shell: true,
      cwd: join(this.root, 'infra'),
      env: { PATH: join(this.root, 'bin') },
      encoding: 'utf8',
    });
  }

  public read(path: string): string {
    return existsSync(join(this.root, path)) ? readFileSync(join(this.root, path), 'utf8') : '';
  }
}

describe('cdktf-brokers init', () => {
  it('installs nothing if the CLI starts, prints the memory, and rejects a second run', () => {
    const folder = new Folder(tools(''));
    expect(folder.init('kafka').stdout)
      .toBe(`Added node-options to ${folder.root}/.npmrc, so that cdktf prints no warning about localStorage.
Wrote main.mts, which declares three hosts of kafka.
They take up to 1.7 GiB of the Docker engine's memory; the option memoryMiB changes that.
Next:

  npx cdktf deploy
  npx cdktf-brokers connect kafka --user app
`);
    expect(readdirSync(join(folder.root, 'infra')).sort()).toEqual(['.gitignore', 'cdktf.json', 'main.mts']);
    expect(['installs', 'package.json'].map((path) => folder.read(path))).toEqual(['', '{}']);
    expect(folder.init()).toMatchObject({
      status: 1,
      stderr: expect.stringContaining('already exists') as string,
    });
  });

  it.each([
    ['a folder without package.json', { 'package.json': '{ "overrides": { "ms": "2.1.3" } }' }],
    [
      'a workspace',
      {
        'package.json': '{ "workspaces": ["infra"], "overrides": { "ms": "2.1.3" } }',
        'infra/package.json': '{}',
      },
    ],
  ])('repairs a CLI that does not start, by an override in the project above %s', (_, files) => {
    const folder = new Folder({ ...tools(STARTS_AFTER_INSTALL), ...files });
    const { status, stdout, stderr } = folder.init();
    expect(status, stderr).toBe(0);
    expect(stdout).toContain(join(folder.root, 'package.json'));
    expect(JSON.parse(folder.read('package.json'))).toMatchObject({
      overrides: { ms: '2.1.3', [PTY]: REPLACEMENT },
    });
    expect(folder.read('installs')).toContain(` ${PTY}@${REPLACEMENT}\n`);
  });

  it("keeps the project's own override, and writes no file when the CLI still does not start", () => {
    const manifest = JSON.stringify({ overrides: { [PTY]: '0.10.1' } });
    const folder = new Folder({ ...tools("require('../build/Release/pty.node')"), 'package.json': manifest });
    const { status, stderr } = folder.init();
    expect(status).toBe(1);
    expect(stderr).toMatch(
      /does not start on Node.js \d[^]*Cannot find module '..\/build\/Release\/pty.node'/,
    );
    expect(stderr).toContain(`"${PTY}": "${REPLACEMENT}"`);
    expect(folder.read('package.json')).toBe(manifest);
    expect(folder.read('installs')).not.toContain(PTY);
    expect(readdirSync(join(folder.root, 'infra'))).toEqual([]);
  });

  it("prints the manual's commands with --no-install, and runs none", () => {
    const folder = new Folder({ ...tools('process.exit(1)'), 'infra/package.json': '{}' });
    const manual = codeOf(sectionsOf('docs/composition.md').get('An existing project') ?? '').find(
      ({ language }) => language === 'sh',
    );
    expect(folder.init('--no-install').stdout.replace(/^ +/gm, '')).toContain(
      `\n${manual?.text}npx cdktf deploy`,
    );
    expect(['installs', 'infra/package.json'].map((path) => folder.read(path))).toEqual(['', '{}']);
  });

  it.each([
    ['yarn', 'yarn.lock', 'package.json', 'resolutions'],
    ['pnpm', 'pnpm-lock.yaml', 'pnpm-workspace.yaml', 'overrides'],
  ])('prints the steps for %s in a project with %s, and runs none', (name, lock, file, key) => {
    const folder = new Folder({ [lock]: '' });
    const { stdout } = folder.init();
    expect(stdout).toContain(`Next:

  # Add to ${join(folder.root, file)}: "${key}": {"${PTY}": "${REPLACEMENT}"}
  ${name} add cdktf@0.21 constructs@10
  ${name} add -D -E cdktf-cli@0.21 ${PTY}@${REPLACEMENT}
  npx cdktf deploy`);
    expect(['installs', 'package.json'].map((path) => folder.read(path))).toEqual(['', '{}']);
  });

  it.each([
    ['docker', []],
    ['alicloud', []],
    ['ssh', ['--machines', '10.0.0.1,10.0.0.2,10.0.0.3']],
  ])('writes a program for %s that Node.js runs without a loader or a warning', (platform, flags) => {
    const folder = new Folder({ ...tools(''), 'package.json': '{ "type": "commonjs" }' });
    folder.link();
    folder.init('--platform', platform, ...flags);
    expect(folder.synthesise()).toMatchObject({ status: 0, stderr: '' });
    expect(folder.read('infra/cdktf.out/stacks/messaging/cdk.tf.json')).toContain('"rabbitmq-3"');
  });

  it("lets npm start the real CLI without a warning of Node's", () => {
    const folder = new Folder(tools(''));
    folder.init();
    const cli = join(ROOT, 'node_modules/cdktf-cli/bundle/bin/cdktf');
    const { stdout, stderr } = spawnSync(NPM, ['exec', '--call', `node '${cli}' --version`], {
      cwd: join(folder.root, 'infra'),
      env: { HOME: folder.root, PATH: `${folder.root}/bin:/bin`, npm_config_update_notifier: 'false' },
      encoding: 'utf8',
    });
    expect(stdout).toMatch(/^0\.21\./);
    expect(stderr).not.toContain('Warning');
  });

  it.each(['terraform', 'tofu'])('writes no flag, and no advice if %s gets the providers', (program) => {
    const folder = new Folder(tools(''), [program]);
    expect(folder.init('--no-install').stdout).not.toContain('mirror');
    const { context } = JSON.parse(folder.read('infra/cdktf.json')) as { readonly context: object };
    expect(Object.keys(context)).toEqual(['cdktf-brokers:providerVersions']);
  });

  it.each([
    ['Terraform is not installed', false, {}],
    [
      'no such host',
      true,
      { 'bin/terraform': `#!/bin/sh\nprintf 'Error: Failed\n\nno such\nhost\n' >&2; [ "$1" = version ]` },
    ],
  ])('says that a provider is not available: %s; and how to set a mirror: %s', (reason, advises, files) => {
    const { stdout } = new Folder({ ...tools(''), ...files }, []).init();
    for (const name of ['external', 'docker'])
      expect(stdout).toContain(`${name} is not available, so its version is not pinned:\n  ${reason}\n`);
    expect(stdout.includes('network_mirror')).toBe(advises);
  });

  it.each([
    ['docker', { docker: '4.2.0', external: '2.4.0' }],
    ['alicloud', { alicloud: POLICY_PROVIDER_RELEASE, external: '2.4.0' }],
  ])('pins the providers for %s to %j', (platform, versions) => {
    const locked = 'kreuzwerker/docker 4.2.0 aliyun/alicloud 1.999.0 hashicorp/external 2.4.0';
    const program = `#!/bin/sh\nprintf 'provider "host/%s" {\n  version = "%s"\n}\n' ${locked} >.terraform.lock.hcl`;
    const folder = new Folder({ ...tools(''), 'bin/terraform': program }, []);
    expect(folder.init('--no-install', '--platform', platform).stdout).not.toContain('not pinned');
    expect(JSON.parse(folder.read('infra/cdktf.json'))).toHaveProperty(
      ['context', 'cdktf-brokers:providerVersions'],
      versions,
    );
  });

  it('replaces a CLI of another series, and names OpenTofu where only that is installed', () => {
    const { stdout } = new Folder(tools('', '0.20.11'), ['tofu']).init('--no-install');
    expect(stdout).toMatch(
      / cdktf-cli@0\.21 @cdktf.*\n {2}export TERRAFORM_BINARY_NAME=tofu\n {2}npx cdktf deploy/,
    );
  });

  it.each([
    ['fund=false', `fund=false\nallow-git=root\nnode-options=${NODE_OPTIONS}\n`],
    [
      'allow-git = none\nnode-options=--inspect-port=0\n',
      'allow-git = none\nnode-options=--inspect-port=0\n',
    ],
  ])('allows the git URL and sets the options of Node.js, unless .npmrc decides: %j', (before, after) => {
    const packages = {
      'node_modules/cdktf-brokers': { resolved: 'git+ssh://git@example.com/brokers.git#1a2b' },
    };
    const lock = { 'node_modules/.package-lock.json': JSON.stringify({ packages }) };
    const folder = new Folder({ ...tools(''), ...lock, '.npmrc': before });
    expect(folder.init().status).toBe(0);
    expect(folder.read('.npmrc')).toBe(after);
  });
});

describe('cdktf-brokers init --yaml', () => {
  const FILE = 'infra/environments/prod.yaml';

  it('writes a project for Alibaba Cloud that synthesises the stack prod', () => {
    const folder = new Folder(tools(''));
    folder.link();
    expect(folder.init('--yaml').stdout).toContain('Next:\n\n  npx cdktf deploy prod\n');
    expect(folder.read(FILE)).toContain('$schema=../../node_modules/cdktf-brokers/environment.schema.json\n');
    expect(parse(folder.read(FILE))).not.toHaveProperty('mirrors');
    expect(folder.synthesise().status).toBe(0);
    expect(folder.read('infra/cdktf.out/stacks/prod/cdk.tf.json')).toContain('"alicloud_instance"');
  });

  it('takes a product, servers and mirrors, and names other files that the program will read', () => {
    const folder = new Folder({ 'infra/environments/helm.yml': '' });
    const flags = '--yaml --no-install --mirrors china --machines 10.0.0.1,10.0.0.2,mq=10.0.0.3';
    expect(folder.init('Kafka', ...flags.split(' ')).stdout).toContain('also reads helm.yml');
    expect(parse(folder.read(FILE))).toMatchObject({
      machines: ['10.0.0.1', '10.0.0.2', { login: 'mq', address: '10.0.0.3' }],
      mirrors: 'china',
      clusters: { kafka: { product: 'kafka' } },
    });
    const [, schema = ''] = /\$schema=(.*)/.exec(folder.read(FILE)) ?? [];
    expect(folder.read(join(dirname(FILE), schema))).toContain('"clusters"');
  });

  it.each(['environments/prod.yaml', 'environments/prod.yml', 'environments', 'main.mts', 'cdktf.json'])(
    'changes nothing if %s exists',
    (path) => {
      const folder = new Folder({ [`infra/${path}`]: 'mine' });
      expect(folder.init('--yaml').stderr).toContain(`${path} already exists`);
      expect([`infra/${path}`, 'installs'].map((each) => folder.read(each))).toEqual(['mine', '']);
      expect(readdirSync(join(folder.root, 'infra'))).toHaveLength(1);
    },
  );

  it.each([
    ['--platform docker', 'docker, which needs TypeScript'],
    ['--platform ssh', 'needs three servers'],
    ['--platform alicloud --machines a,b,c', '--machines is for your own servers'],
  ])('rejects %s', (flags, message) => {
    const { status, stderr } = new Folder({}).init('--yaml', ...flags.split(' '));
    expect([status, stderr]).toEqual([2, expect.stringContaining(message)]);
  });
});
