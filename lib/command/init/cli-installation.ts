/** What each package manager needs to install a cdktf-cli that starts. */
import { join } from 'node:path';
import { NpmProject } from './npm-project';
import { PackageManager, readMajorVersion } from './package-manager';
import { readSetting, Setting } from './project-settings';

/**
 * The CLI's node-pty has no binary for Node.js 24 and later, and needs an install script, which npm 12 does
 * not run. Its replacement ships one Node-API binary for each system. It is also installed as a direct
 * dependency, because the CLI requires it without declaring it, and npm may put an overridden package where
 * the CLI does not find it.
 */
export const PTY = { name: '@cdktf/node-pty-prebuilt-multiarch', replacement: 'npm:@lydell/node-pty@1.1.0' };
/** The versions in the `package.json` of cdktf-cli 0.21.0. */
const JSII = { jsii: '5.8.9', 'jsii-pacmak': '1.112.0', 'jsii-rosetta': '5.8.8' };

/** The steps of an installation. */
export interface Installation {
  /** Settings that are missing, and must be written first. */
  readonly settings: readonly Setting[];
  readonly commands: readonly string[];
  /** Names the place of the override for an error. */
  readonly overrides: string;
}

/** Plans the installation of `tools` with npm, which has installed the peer dependencies already. */
export function planWithNpm(project: NpmProject, tools: readonly string[]): Installation {
  const file = join(project.root, 'package.json');
  const override = readSetting(file, ['overrides', PTY.name]);
  const commands = [
    ...project.creation(),
    ...(override === undefined ? [project.overrideCommand(PTY.name, PTY.replacement)] : []),
    ['npm install --save-dev --save-exact', ...withPty(tools, override)].join(' '),
  ];
  return { settings: [], commands, overrides: `overrides in ${file}` };
}

/** Plans the installation of `tools` and of this package's `peers` with Yarn or pnpm. */
export function planWith(
  manager: PackageManager,
  tools: readonly string[],
  peers: readonly string[],
): Installation {
  const major = readMajorVersion(manager);
  const { add, override, others } = (manager.name === 'yarn' ? describeYarn : describePnpm)(manager, major);
  const development = withPty(tools, readSetting(override.file, override.keys));
  return {
    settings: [override, ...others].filter(({ file, keys }) => readSetting(file, keys) === undefined),
    commands: [
      ...(peers.length === 0 ? [] : [[add, ...peers].join(' ')]),
      development.length === 0 ? `${manager.name} install` : [add, '-D -E', ...development].join(' '),
    ],
    overrides: `${override.keys.slice(0, -1).join('.')} in ${override.file}`,
  };
}

/** The project's own override stays, and npm rejects a dependency that differs from it. */
function withPty(tools: readonly string[], override: unknown = PTY.replacement): readonly string[] {
  return override === PTY.replacement ? [...tools, `${PTY.name}@${PTY.replacement}`] : tools;
}

interface ManagerSyntax {
  /** The command that adds dependencies. */
  readonly add: string;
  readonly override: Setting;
  readonly others: readonly Setting[];
}

function describeYarn({ root, isPlugAndPlay }: PackageManager, major: number): ManagerSyntax {
  const override = {
    file: join(root, 'package.json'),
    keys: ['resolutions', PTY.name],
    value: PTY.replacement,
  };
  if (major === 1) {
    return { add: 'yarn add --ignore-workspace-root-check --production=false', override, others: [] };
  }
  const declare = (owner: string, name: string, value: string): Setting => ({
    file: join(root, '.yarnrc.yml'),
    keys: ['packageExtensions', `${owner}@0.21`, 'dependencies', name],
    value,
  });
  // Plug'n'Play rejects the import of a package that is not a declared dependency.
  const undeclared = [
    declare('cdktf-cli', PTY.name, PTY.replacement),
    ...Object.entries(JSII).map(([name, version]) => declare('@cdktf/provider-generator', name, version)),
  ];
  return { add: 'yarn add', override, others: isPlugAndPlay ? undeclared : [] };
}

function describePnpm({ root }: PackageManager, major: number): ManagerSyntax {
  const workspace = join(root, 'pnpm-workspace.yaml');
  const place =
    major > 10 || readSetting(workspace, ['overrides']) !== undefined
      ? { file: workspace, keys: ['overrides', PTY.name] }
      : { file: join(root, 'package.json'), keys: ['pnpm', 'overrides', PTY.name] };
  return {
    add: 'pnpm add --ignore-workspace-root-check',
    override: { ...place, value: PTY.replacement },
    // An install script that is neither allowed nor denied fails the install. tsx works without esbuild's.
    others: major > 10 ? [{ file: workspace, keys: ['allowBuilds', 'esbuild'], value: false }] : [],
  };
}
