import { execFile, execFileSync, spawnSync, SpawnSyncReturns } from 'node:child_process';
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ROOT } from '../docs/repository';

const { bin, version } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as {
  readonly bin: { readonly 'cdktf-brokers': string };
  readonly version: string;
};
const PROGRAM = join(ROOT, bin['cdktf-brokers']);
const cwd = realpathSync(mkdtempSync(join(tmpdir(), 'command-')));
afterAll(() => {
  rmSync(cwd, { recursive: true });
});

function call(words: string, env = process.env): SpawnSyncReturns<string> {
  return spawnSync(process.execPath, [PROGRAM, ...words.split(' ').filter(Boolean)], {
    cwd,
    env,
    encoding: 'utf8',
  });
}

/** Whether a certificate matches its key, and was issued by the CA in `folder`. */
function isWhole(folder: string, pair: string): boolean {
  const read = (path: string): Buffer => readFileSync(join(cwd, folder, path));
  const certificate = new X509Certificate(read(`${pair}/certificate.pem`));
  return (
    certificate.checkPrivateKey(createPrivateKey(read(`${pair}/key.pem`))) &&
    certificate.verify(new X509Certificate(read('authority/certificate.pem')).publicKey)
  );
}

describe('cdktf-brokers', () => {
  it('ends as usual when the reader of its output has gone', () => {
    const script = 'set -o pipefail; "$@" restore --help | true';
    const result = spawnSync('bash', ['-c', script, 'bash', process.execPath, PROGRAM], { encoding: 'utf8' });
    expect(result).toMatchObject({ status: 0, stderr: '' });
  });

  it.each([
    ['--help', 0, 'switch-over'],
    ['--help', 0, 'Back up and recover:\n  backup'],
    ['--version', 0, version],
    ['status --version', 2, "unknown option '--version'"],
    ['status --help', 0, 'Usage: cdktf-brokers status [options] [STACK]'],
    ['certificates --help', 0, 'To renew a certificate'],
    ['', 2, 'Usage: cdktf-brokers COMMAND'],
    ['certificate', 2, 'Did you mean certificates?'],
    ['connect orders', 2, 'Add --user NAME'],
    ['connect orders --page --as env', 2, 'cannot be used with'],
    ['logs orders-1 --since yesterday', 2, 'such as 15m'],
    ['init --platform ssh', 2, 'needs three servers, got 0. Add --machines ops@'],
    ['init --machines a,b,c', 2, 'Add --platform ssh'],
    ['init --platform ssh --machines a,b,c', 2, 'for example a=10.0.0.11'],
    ['init --platform ssh --machines a=10.0.0.1,10.0.0.1,10.0.0.2', 2, 'got 10.0.0.1 twice'],
    ["init --platform ssh --machines o'@10.0.0.1,10.0.0.2,10.0.0.3", 2, 'must be [USER@]HOST[:PORT]'],
    ['init kafak', 2, 'There is no product kafak. Did you mean kafka?'],
    ['status prod', 1, 'There is no cdktf.json here'],
    ['certificates', 2, 'The first argument must be server or client, got none'],
    ['certificates client', 2, 'A client certificate needs a name'],
    ['certificates client a b', 2, 'A client certificate has one name, got 2'],
    ['certificates client a --dais 3', 2, "unknown option '--dais'"],
    ['certificates client a --days 1y', 2, 'days must be a whole number, got "1y"'],
    ['certificates server mq.example.com', 2, 'a server needs at least one host'],
  ])('answers "%s" with exit code %i', (words, code, message) => {
    const { status, stdout, stderr } = call(words);
    expect(code === 0 ? stdout : stderr).toContain(message);
    expect(status).toBe(code);
  });
});

describe('an app with an outdir of its own', () => {
  it('has its stacks found in the folder that cdktf.json names', () => {
    const [cdktf, entry] = [require.resolve('cdktf'), join(PROGRAM, '../../environments')];
    const program = `const { App, TerraformStack } = require(${JSON.stringify(cdktf)});
      require(${JSON.stringify(entry)}).runApp(() => new TerraformStack(new App({ outdir: 'build' }), 'mine').node.root);`;
    onTestFinished(() => {
      rmSync(join(cwd, 'cdktf.json'));
    });
    writeFileSync(join(cwd, 'main.cjs'), program);
    writeFileSync(join(cwd, 'cdktf.json'), JSON.stringify({ app: 'node main.cjs', output: 'build' }));
    expect(call('status').stderr).toContain('Stack mine has no hosts');
  });
});

it('runs a program that uses a local Terraform module', () => {
  const program = `const { App, TerraformHclModule, TerraformStack } = require(${JSON.stringify(require.resolve('cdktf'))});
    require('node:fs').mkdirSync('reports', { recursive: true });
    const app = new App();
    new TerraformHclModule(new TerraformStack(app, 'mine'), 'reports', { source: './reports' });
    app.synth();`;
  onTestFinished(() => {
    rmSync(join(cwd, 'cdktf.json'));
  });
  writeFileSync(join(cwd, 'main.cjs'), program);
  writeFileSync(
    join(cwd, 'cdktf.json'),
    JSON.stringify({ app: 'node main.cjs', terraformModules: ['./reports'] }),
  );
  expect(call('status').stderr).toContain('Stack mine has no hosts');
});

describe('cdktf-brokers certificates', () => {
  it('creates one CA for concurrent commands, and prints where the keys are', async () => {
    const run = (...words: string[]): Promise<{ readonly stdout: string }> =>
      promisify(execFile)(process.execPath, [PROGRAM, 'certificates', ...words], { cwd });
    const all = await Promise.all([
      run('server', 'mq', 'mq-1'),
      run('server', 'mq', 'mq-1'),
      run('client', 'a'),
    ]);
    expect(all.filter(({ stdout }) => stdout.includes('Created a new certificate authority'))).toHaveLength(
      1,
    );
    expect(all[0].stdout).toContain(join(cwd, 'certificates/servers/mq/key.pem'));
    expect(all[0].stdout).toContain(join(cwd, 'certificates/authority/key.pem'));
    expect(['servers/mq', 'clients/a'].map((pair) => isWhole('certificates', pair))).toEqual([true, true]);
  });

  it('leaves no key without its certificate when it is killed in between', () => {
    const openssl = execFileSync('sh', ['-c', 'command -v openssl'], { encoding: 'utf8' }).trim();
    const tools = mkdtempSync(join(cwd, 'tools-'));
    const killing = `#!/bin/sh\n[ "$1" != genpkey ] || exec ${openssl} "$@"\nkill -KILL $PPID\n`;
    writeFileSync(join(tools, 'openssl'), killing, { mode: 0o755 });
    const words = 'certificates client a --folder killed';
    expect(call(words, { PATH: tools }).signal).toBe('SIGKILL');
    expect(readdirSync(join(cwd, 'killed'))).toEqual([expect.stringMatching(/^\.unfinished-/)]);
    expect(call(words).status).toBe(0);
    expect(call(words, { PATH: tools }).signal).toBe('SIGKILL');
    expect(isWhole('killed', 'clients/a')).toBe(true);
    execFileSync('git', ['init', '--quiet'], { cwd });
    const offered = execFileSync('git', ['ls-files', '--others', '--exclude-standard', 'killed'], { cwd });
    expect(String(offered)).not.toMatch(/key\.pem|unfinished/);
  });

  it('says that openssl is missing', () => {
    const { status, stderr } = call('certificates client a --folder none', { PATH: cwd });
    expect({ status, stderr }).toEqual({
      status: 1,
      stderr: 'openssl was not found on the PATH: install it\n',
    });
  });
});

it('starts without the peer dependencies, which Yarn does not install and init adds', () => {
  const preload = join(cwd, 'list-modules.cjs');
  writeFileSync(preload, "process.on('exit', () => console.log(Object.keys(require.cache).join('\\n')));");
  const { stdout } = call('--help', { ...process.env, NODE_OPTIONS: `--require "${preload}"` });
  expect(stdout).toContain('init/init.js');
  expect(stdout.match(/node_modules\/(cdktf|constructs)\/.*/g)).toBeNull();
});
