// @ts-check
// Resolves a declaration into a jar list, with Maven.
import { createHash } from 'node:crypto';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { run, which } from '../setup/command.mjs';
import { SetupError } from '../setup/report.mjs';

/** @typedef {import('./declaration.mjs').Declaration} Declaration */

const ARGUMENTS = [
  '--batch-mode',
  '--quiet',
  '--strict-checksums',
  'org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies',
  '-DincludeScope=runtime',
  '-DoutputDirectory=jars',
  '-Dmdep.useRepositoryLayout',
];
/** The images run only on Linux, on amd64 and arm64. */
const OTHER_PLATFORM = /-(osx-\w+|windows-\w+|linux-riscv64)\.jar$/;

/**
 * Returns a line for each jar, with its SHA-256 and its path in a Maven repository, sorted by path.
 * @param {Declaration} declaration
 * @throws SetupError if Maven is missing or fails
 */
export async function resolveList(declaration) {
  if (which('mvn') === undefined)
    throw new SetupError('mvn is not on the PATH: install Maven 3.10 and JDK 25.');
  const folder = mkdtempSync(join(tmpdir(), 'brokers-jars-'));
  try {
    await download(folder, declaration);
    // A separate project, because one project cannot have two versions of an artifact.
    if (declaration.extras.length > 0)
      await download(folder, { roots: declaration.extras, overrides: [], exclusions: ['*:*'] });
    return listChecksums(join(folder, 'jars'));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** @param {string} repository */
function listChecksums(repository) {
  return readdirSync(repository, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.jar') && !OTHER_PLATFORM.test(path))
    .sort()
    .map((path) => {
      const bytes = readFileSync(join(repository, path));
      return `${createHash('sha256').update(bytes).digest('hex')}  ${path}\n`;
    })
    .join('');
}

/**
 * @param {string} folder
 * @param {Omit<Declaration, 'extras'>} project
 */
async function download(folder, project) {
  writeFileSync(join(folder, 'pom.xml'), renderPom(project));
  const { code, stdout, stderr } = await run('mvn', ARGUMENTS, { cwd: folder, timeoutSeconds: 900 });
  if (code !== 0) throw new SetupError(`Maven exited with ${code}:\n${stdout}${stderr}`);
}

/** @param {Omit<Declaration, 'extras'>} project */
function renderPom({ roots, overrides, exclusions }) {
  const excluded = exclusions.map((each) => `<exclusion>${renderCoordinates(each)}</exclusion>`).join('');
  const managed = overrides.map((each) => {
    const scope = each.includes('-bom:') ? '<type>pom</type><scope>import</scope>' : '';
    return `<dependency>${renderCoordinates(each)}${scope}</dependency>`;
  });
  const direct = roots.map(
    (each) => `<dependency>${renderCoordinates(each)}<exclusions>${excluded}</exclusions></dependency>`,
  );
  return `<project>
<modelVersion>4.0.0</modelVersion>${renderCoordinates('cdktf-brokers:jars:1')}
<dependencyManagement><dependencies>${managed.join('\n')}</dependencies></dependencyManagement>
<dependencies>${direct.join('\n')}</dependencies>
</project>`;
}

/** @param {string} coordinates */
function renderCoordinates(coordinates) {
  const tags = ['groupId', 'artifactId', 'version', 'classifier'];
  return coordinates
    .split(':')
    .map((value, index) => `<${tags[index]}>${value}</${tags[index]}>`)
    .join('');
}
