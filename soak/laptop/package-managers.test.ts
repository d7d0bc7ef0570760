import { exec } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { appendFileSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { must } from '../../scripts/command';
import { composingSnippet, ROOT } from '../../test/docs/repository';

const work = mkdtempSync(join(tmpdir(), 'package-managers-'));
const manifest = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as { version: string };
const tarball = join(work, `cdktf-brokers-${manifest.version}.tgz`);
const SUBNET = '172.25.37.0/24';
/** Runs the agent in a deploy and a destroy, and starts no container. */
const PROGRAM = `import { App, TerraformStack } from 'cdktf';
import { DockerPlatform } from 'cdktf-brokers';
const app = new App();
new DockerPlatform(new TerraformStack(app, 'managers-${process.pid}'), 'docker', { subnet: '${SUBNET}' });
app.synth();
`;
let upstream: string;

/** Serves this package, and takes all others from the registry that npm is configured with. */
const registry = createServer(({ url = '', headers }, response) => {
  if (url.startsWith('/cdktf-brokers/-/')) response.end(readFileSync(tarball));
  else if (url === '/cdktf-brokers') response.end(JSON.stringify(describePackage(`http://${headers.host}`)));
  else {
    fetch(upstream + url, { headers: { accept: headers.accept ?? '*/*' } })
      .then(async (answer) => response.writeHead(answer.status).end(Buffer.from(await answer.arrayBuffer())))
      .catch(() => response.destroy());
  }
});

function describePackage(origin: string): object {
  const { version } = manifest;
  const dist = {
    tarball: `${origin}/cdktf-brokers/-/cdktf-brokers-${version}.tgz`,
    shasum: createHash('sha1').update(readFileSync(tarball)).digest('hex'),
  };
  return {
    name: 'cdktf-brokers',
    'dist-tags': { latest: version },
    versions: { [version]: { ...manifest, dist } },
    // Package managers skip a release that is only hours old.
    time: { [version]: '2020-01-01T00:00:00.000Z' },
  };
}

function run(cwd: string, command: string, variables: NodeJS.ProcessEnv = {}): Promise<string> {
  const inherited = Object.entries(process.env).filter(([name]) => !/^(npm_|NODE_PATH$)/.test(name));
  return new Promise((resolve, reject) => {
    exec(
      command,
      { cwd, env: { ...Object.fromEntries(inherited), ...variables } },
      (error, stdout, stderr) => {
        if (error === null) resolve(stdout);
        else reject(new Error(`${command} failed:\n${stdout.slice(-3000)}${stderr.slice(-3000)}`));
      },
    );
  });
}

function createProject(files: Readonly<Record<string, string>> = {}): string {
  const folder = mkdtempSync(join(work, 'project-'));
  const all = { 'package.json': '{ "name": "shop", "private": true, "type": "module" }', ...files };
  for (const [name, text] of Object.entries(all)) writeFileSync(join(folder, name), text);
  return folder;
}

function addSetting(file: string, setting: string): void {
  if (file.endsWith('.json')) writeFileSync(file, readFileSync(file, 'utf8').replace('{', `{${setting},`));
  else appendFileSync(file, `${setting}\n`);
}

beforeAll(async () => {
  upstream = (await run(work, 'npm config get registry')).trim().replace(/\/$/, '');
  await run(ROOT, `npm pack --silent --ignore-scripts --pack-destination ${work}`);
  await once(registry.listen(0, '127.0.0.1'), 'listening');
});

afterAll(() => {
  registry.close();
  rmSync(work, { recursive: true });
});

describe.each([
  ['Yarn 1', 'yarn', 'yarn@1', 'npx'],
  ["Yarn 4 with Plug'n'Play", 'yarn', '@yarnpkg/cli-dist@4', 'yarn'],
  ['pnpm 12', 'pnpm', 'pnpm@12', 'npx'],
])('%s', (_, manager, release, prefix) => {
  let variables: NodeJS.ProcessEnv;
  let settings: Readonly<Record<string, string>>;

  beforeAll(async () => {
    const tools = createProject();
    await run(tools, `npm install --no-audit --no-fund ${release}`);
    const url = `http://127.0.0.1:${(registry.address() as AddressInfo).port}`;
    settings = {
      '.npmrc': `registry=${url}\n`,
      '.yarnrc': `registry "${url}"\ncache-folder "${work}/cache"\n`,
    };
    variables = {
      PATH: [join(tools, 'node_modules/.bin'), process.env['PATH']].join(delimiter),
      YARN_NPM_REGISTRY_SERVER: url,
      YARN_UNSAFE_HTTP_WHITELIST: '127.0.0.1',
      YARN_GLOBAL_FOLDER: join(work, 'yarn'),
      YARN_ENABLE_TELEMETRY: '0',
    };
  });

  it('installs the tarball, with which a program for Alibaba Cloud compiles and synthesises', async () => {
    const folder = createProject({ ...settings, 'cloud.cts': composingSnippet('docs/alicloud.md') });
    for (const command of [
      `add cdktf-brokers@file:${tarball} cdktf constructs typescript@5.9`,
      'tsc --strict --module node16 --target es2022 cloud.cts',
      'exec node cloud.cjs',
    ])
      await run(folder, `${manager} ${command}`, variables);
    expect(readFileSync(join(folder, 'cdktf.out/stacks/messaging/cdk.tf.json'), 'utf8')).toContain(
      'alicloud_instance',
    );
  });

  it('installs from a registry, stays the only package manager after init, prints commands that run, and deploys', async () => {
    const folder = createProject(settings);
    const call = (command: string): Promise<string> => run(folder, `${manager} ${command}`, variables);
    await call('add cdktf-brokers');
    const printed = await call('cdktf-brokers init');
    for (const [, file = '', setting = ''] of printed.matchAll(/# Add to (\S+): (.*)/g))
      addSetting(file, setting);
    for (const command of [
      ...(printed.match(/\badd .*@.*/g) ?? []),
      'install --frozen-lockfile',
      'cdktf synth',
    ])
      await call(command);
    expect(readdirSync(folder).filter((name) => name.includes('lock'))).toEqual([
      expect.stringContaining(manager),
    ]);
    writeFileSync(join(folder, 'main.mts'), PROGRAM);
    try {
      await must('docker', 'network', 'create', '--subnet', SUBNET, 'e2e-managers-taken');
      const failure = await call('cdktf deploy --auto-approve').catch(String);
      await must('docker', 'network', 'rm', 'e2e-managers-taken');
      expect(failure).toContain(`${prefix} cdktf deploy managers-`);
      expect(await call('cdktf-brokers adopt --help')).toContain(`  ${prefix} cdktf synth`);
      expect(await run(folder, `${prefix} cdktf synth`, variables)).toContain('Generated Terraform code');
      expect(await call('cdktf deploy --auto-approve')).toContain('Apply complete');
    } finally {
      await call('cdktf destroy --auto-approve');
    }
  });
});
