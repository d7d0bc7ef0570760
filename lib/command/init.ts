import { Command, Option } from 'commander';
import { spawnSync } from 'node:child_process';
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { Place, programOf, STARTERS } from './starters';
import { command, unknown } from './usage';

const KINDS = Object.keys(STARTERS);
const MORE = `Writes main.ts and cdktf.json into this folder, and keeps states out of Git. Overwrites nothing.
Installs cdktf-cli and tsx where they are missing.`;
const SETTINGS = { language: 'typescript', app: 'node --import tsx main.ts', sendCrashReports: 'false' };
/** A state and a saved plan hold the passwords. */
const IGNORED = ['node_modules/', 'cdktf.out/', '*.tfstate', '*.tfstate.*'];

interface Options extends Pick<Place, 'platform'> {
  readonly mirrors?: string;
  readonly install: boolean;
}

export function initCommand(): Command {
  return command('init', 'Write a project that deploys as it is', MORE)
    .argument('[PRODUCT]', KINDS.join(', '), KINDS[0])
    .addOption(
      new Option('--platform <NAME>', 'where it runs').choices(['docker', 'alicloud']).default('docker'),
    )
    .addOption(new Option('--mirrors <WHERE>', 'download images from mirrors').choices(['china']))
    .option('--no-install', 'install no package')
    .action((kind: string, { platform, mirrors, install }: Options) => {
      const starter = Object.hasOwn(STARTERS, kind) ? STARTERS[kind] : undefined;
      if (starter === undefined) throw unknown('product', kind, KINDS);
      const files = {
        'main.ts': programOf(kind, starter, { platform, isInChina: mirrors !== undefined }),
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
      console.log(`  npx cdktf deploy\n  npx cdktf-brokers connect ${kind} --user app`);
    });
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
