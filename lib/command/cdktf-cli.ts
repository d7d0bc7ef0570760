/** Installs the programs that run a project of `init`, and checks that they start. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { NpmProject } from './npm-project';

/** The `cdktf.json` of a project. */
export const SETTINGS = {
  language: 'typescript',
  app: 'node --import tsx main.ts',
  sendCrashReports: 'false',
};
const TOOLS = { 'cdktf-cli': '0.21', tsx: '4' };
/**
 * The CLI's node-pty has no binary for Node.js 24 and later, and needs an install script, which npm 12 does
 * not run. Its replacement ships one Node-API binary for each system. It is also installed as a direct
 * dependency, because the CLI requires it without declaring it, and npm may put an overridden package where
 * the CLI does not find it.
 */
const PTY = { name: '@cdktf/node-pty-prebuilt-multiarch', replacement: 'npm:@lydell/node-pty@1.1.0' };
const EMPTY_APP = `import { App, TerraformStack } from 'cdktf';
const app: App = new App();
new TerraformStack(app, 'empty');
app.synth();
`;
const START_SECONDS = 300;

/**
 * Installs cdktf-cli and tsx, unless they start already.
 * @throws Error when they cannot be installed, or do not start afterwards
 */
export function provideCli(project: NpmProject): void {
  if (isCliReady()) return;
  console.log(`Installing cdktf-cli and tsx, as dependencies of ${join(project.root, 'package.json')} ...`);
  for (const command of installCommands(project)) project.run(command);
  const failure = startFailure();
  if (failure === undefined) return;
  throw new Error(
    `The cdktf command does not start on Node.js ${process.versions.node}:\n${failure}\n` +
      `Check that overrides in ${join(project.root, 'package.json')} has "${PTY.name}": "${PTY.replacement}". ` +
      'Then delete node_modules and package-lock.json there, run npm install, and repeat init.',
  );
}

/** Lists the commands that a user must run in place of `provideCli`. */
export function missingInstalls(project: NpmProject): readonly string[] {
  return isCliReady() ? [] : installCommands(project);
}

function isCliReady(): boolean {
  return missingTools().length === 0 && startFailure() === undefined;
}

function installCommands(project: NpmProject): readonly string[] {
  const override = project.overrideOf(PTY.name);
  // The project's own override stays, and npm rejects a dependency that differs from it.
  const pty = (override ?? PTY.replacement) === PTY.replacement ? [`${PTY.name}@${PTY.replacement}`] : [];
  return [
    ...project.creation(),
    ...(override === undefined ? [project.overrideCommand(PTY.name, PTY.replacement)] : []),
    ['npm install --save-dev --save-exact', ...missingTools(), ...pty].join(' '),
  ];
}

/** Lists the tools that are not installed in their series, as npm takes them. */
function missingTools(): readonly string[] {
  return Object.entries(TOOLS)
    .filter(([name, series]) => !versionOf(name).startsWith(`${series}.`))
    .map(([name, series]) => `${name}@${series}`);
}

function versionOf(name: string): string {
  const folder = folderOf(name);
  if (folder === undefined) return '';
  return (JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as { version: string }).version;
}

function folderOf(name: string): string | undefined {
  return (createRequire(resolve('main.ts')).resolve.paths(name) ?? [])
    .map((folder) => join(folder, name))
    .find((folder) => existsSync(join(folder, 'package.json')));
}

/** Synthesises an empty app, since `cdktf --version` loads no native module. Returns the error, if any. */
function startFailure(): string | undefined {
  const cli = folderOf('cdktf-cli');
  if (cli === undefined) return '  cdktf-cli is not in node_modules';
  // Below the project, so that it finds the project's packages.
  const cwd = mkdtempSync(resolve('.cdktf-brokers-'));
  try {
    writeFileSync(join(cwd, 'cdktf.json'), JSON.stringify(SETTINGS));
    writeFileSync(join(cwd, 'main.ts'), EMPTY_APP);
    const { status, signal, stdout, stderr } = spawnSync(
      process.execPath,
      [join(cli, 'bundle/bin/cdktf'), 'synth'],
      {
        cwd,
        encoding: 'utf8',
        timeout: START_SECONDS * 1000,
        // The version check would reject cdktn in the place of cdktf.
        env: {
          ...process.env,
          CI: '1',
          FORCE_COLOR: '0',
          CHECKPOINT_DISABLE: '1',
          DISABLE_VERSION_CHECK: '1',
        },
      },
    );
    if (status === 0) return undefined;
    const lines = `${stderr}\n${stdout}`
      .split('\n')
      .filter((line) => /\S/.test(line) && !/^\s+at /.test(line));
    return [...lines.slice(0, 12), `It exited with ${status ?? signal}.`]
      .map((line) => `  ${line.slice(0, 200)}`)
      .join('\n');
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}
