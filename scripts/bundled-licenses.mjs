// @ts-check
// Collects the licences of the npm packages that are bundled into the agents and the library.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const PACKAGE_FOLDER = /^.*node_modules[/\\](?:@[^/\\]+[/\\])?[^/\\]+/;
const LICENSE_FILE = /^(?:licen[cs]e|notice|copying)/i;

/**
 * Renders one section for each package that has one of `modules`.
 * @param {readonly string[]} modules paths of the bundled files
 */
export function renderLicenses(modules) {
  const folders = new Set(modules.flatMap((path) => PACKAGE_FOLDER.exec(path)?.[0] ?? []));
  const sections = [...new Set([...folders].map(renderSection))].sort();
  return `${['The code in dist/lib and dist/bundled contains these npm packages.', ...sections].join('\n\n')}\n`;
}

/** @param {string} folder */
function renderSection(folder) {
  /** @param {string} file */
  const read = (file) => readFileSync(join(folder, file), 'utf8').trim();
  /** @type {{ name: string, version: string, license?: string }} */
  const { name, version, license = 'not declared' } = JSON.parse(read('package.json'));
  const files = readdirSync(folder).filter((file) => LICENSE_FILE.test(file));
  const source = `https://www.npmjs.com/package/${name}/v/${version.replace(/^v/, '')}`;
  const heading = `== ${name} ${version} ==\nLicence: ${license}\nSource: ${source}`;
  return [heading, ...files.sort().map(read)].join('\n\n');
}
