import { Command, Option } from 'commander';
import { spawnSync } from 'node:child_process';
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { isIPv4 } from 'node:net';
import { resolve } from 'node:path';
import { parseLogin } from '../ssh/agent/login';
import { machinesOf } from '../ssh/machines';
import { SshPlatformProps } from '../ssh/ssh-platform-props';
import { Place, programOf, STARTERS } from './starters';
import { command, unknown, UsageError } from './usage';

const KINDS = Object.keys(STARTERS);
const MORE = `Writes main.ts and cdktf.json into this folder, and keeps states out of Git. Overwrites nothing.
Installs cdktf-cli and tsx where they are missing.

In --machines, a server that you reach by a name needs its address too: ops@mq-1=10.0.0.11.`;
const LOGINS = 'ops@10.0.0.11,ops@10.0.0.12,ops@10.0.0.13';
const HOSTS = 3;
const SETTINGS = { language: 'typescript', app: 'node --import tsx main.ts', sendCrashReports: 'false' };
/** A state and a saved plan hold the passwords. */
const IGNORED = ['node_modules/', 'cdktf.out/', '*.tfstate', '*.tfstate.*'];

interface Options extends Pick<Place, 'platform'> {
  readonly machines?: string;
  readonly mirrors?: string;
  readonly install: boolean;
}

export function initCommand(): Command {
  return command('init', 'Write a project that deploys as it is', MORE)
    .argument('[PRODUCT]', KINDS.join(', '), KINDS[0])
    .addOption(
      new Option('--platform <NAME>', 'where it runs')
        .choices(['docker', 'alicloud', 'ssh'])
        .default('docker'),
    )
    .option('--machines <LOGINS>', `for ssh: your servers, e.g. ${LOGINS}`)
    .addOption(new Option('--mirrors <WHERE>', 'download images from mirrors').choices(['china']))
    .option('--no-install', 'install no package')
    .action((kind: string, { platform, machines, mirrors, install }: Options) => {
      const starter = Object.hasOwn(STARTERS, kind) ? STARTERS[kind] : undefined;
      if (starter === undefined) throw unknown('product', kind, KINDS);
      const files = {
        'main.ts': programOf(kind, starter, {
          platform,
          machines: serversIn(machines, platform),
          isInChina: mirrors !== undefined,
        }),
        'cdktf.json': `${JSON.stringify(SETTINGS, null, 2)}\n`,
      };
      const present = Object.keys(files).find((name) => existsSync(name));
      if (present !== undefined)
        throw new Error(`${present} is here already: run init in a folder without it`);
      // An install that fails leaves no file in the way of the next try.
      if (install) installTools();
      for (const [name, text] of Object.entries(files)) writeFileSync(name, text);
      ignoreStates();
      const care = platform === 'alicloud' ? ' Its machines cost money: read it first.' : '';
      console.log(`Wrote main.ts, which declares three hosts of ${kind}.${care} Next:\n`);
      if (platform === 'ssh') console.log('  npx cdktf-brokers check');
      console.log(`  npx cdktf deploy\n  npx cdktf-brokers connect ${kind} --user app`);
    });
}

function serversIn(machines: string | undefined, platform: Place['platform']): SshPlatformProps['machines'] {
  if (platform !== 'ssh') {
    if (machines === undefined) return [];
    throw new UsageError(
      `--machines is for servers that you have, got --platform ${platform}: add --platform ssh`,
    );
  }
  const logins = machines?.match(/[^\s,]+/g) ?? [];
  if (logins.length < HOSTS)
    throw new UsageError(
      `--platform ssh needs three servers, got ${logins.length}: add --machines ${LOGINS}`,
    );
  const servers = logins.map(serverOf);
  machinesOf('init', servers);
  return servers;
}

function serverOf(text: string): SshPlatformProps['machines'][number] {
  const [, login = text, address] = /^(.*)=([^@]*)$/.exec(text) ?? [];
  if (address !== undefined) return { login, address };
  const host = parseLogin(login)?.host;
  if (host === undefined || isIPv4(host)) return login;
  throw new UsageError(
    `--machines needs the IPv4 address at which the others reach ${login}: write e.g. ${login}=10.0.0.11`,
  );
}

function ignoreStates(): void {
  const text = existsSync('.gitignore') ? readFileSync('.gitignore', 'utf8') : '';
  const missing = IGNORED.filter((line) => !text.split(/\r?\n/).includes(line));
  const lines = missing.map((line) => `${line}\n`).join('');
  if (lines !== '') appendFileSync('.gitignore', /[^\n]$/.test(text) ? `\n${lines}` : lines);
}

function installTools(): void {
  const wanted = { 'cdktf-cli': '0.21', tsx: '4' };
  const missing = Object.entries(wanted).filter(([name]) => !isInstalled(name));
  if (missing.length === 0) return;
  const names = missing.map(([name, version]) => `${name}@${version}`).join(' ');
  console.log(`Installing ${names} ...`);
  // On Windows, npm is a script of the shell.
  const { status } = spawnSync(`npm install --save-dev --no-audit --no-fund ${names}`, {
    shell: true,
    stdio: 'inherit',
  });
  if (status !== 0) throw new Error(`${names} cannot be installed: mend that, or add --no-install`);
}

function isInstalled(name: string): boolean {
  const folders = createRequire(resolve('main.ts')).resolve.paths(name) ?? [];
  return folders.some((folder) => existsSync(resolve(folder, name, 'package.json')));
}
