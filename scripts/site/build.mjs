// Builds the site with TypeDoc, from the manual's pages and the doc comments.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Application, Comment, CommentTag, Converter, Renderer } from 'typedoc';
import { ROOT } from '../setup/paths.mjs';
import { SetupError } from '../setup/report.mjs';
import { ENTRIES, writeProject } from './entries.mjs';
import { groupProps } from './reference.mjs';

const CHINESE = '中文';
const REFERENCE = 'API reference';

const read = (path) => readFileSync(join(ROOT, path), 'utf8');
const listPages = (folder) =>
  readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.md') && !path.includes('node_modules'))
    .sort()
    .map((path) => join(folder, path));

/** Returns the part of the navigation for each page, in the order of the manual's index. */
function readParts() {
  const rows = [...read('docs/README.md').matchAll(/^\| ([\w ]+?) +\| (\[.*\.md\)) +\|$/gm)];
  const linked = rows.flatMap(([, part, cell]) =>
    [...cell.matchAll(/\]\((.+?)\)/g)].map(([, page]) => [join('docs', page), part]),
  );
  return new Map([
    ['docs/README.md', 'Start'],
    ...linked,
    ['CHANGELOG.md', 'Reference'],
    ...listPages('examples').map((page) => [page, 'Examples']),
    ...['README.zh-CN.md', ...listPages('docs/zh-CN')].map((page) => [page, CHINESE]),
    ...['CONTRIBUTING.md', ...listPages('docs/contributing')].map((page) => [page, 'Contributing']),
  ]);
}

/** TypeDoc takes a page's title and group from its front matter, which would clutter the Markdown. */
function describePage(document, page, part) {
  const [, title = ''] = /^# (.*)/.exec(read(page)) ?? [];
  const isAmbiguous = part === CHINESE && !/\p{Script=Han}/u.test(title);
  document.name = isAmbiguous ? `${title}（${CHINESE}）` : title.replaceAll('`', '');
  document.frontmatter.group = part;
}

/** Ranks the pages above the reference, and makes their Chinese text and hyphenated names searchable. */
function tuneSearch(event) {
  Object.assign(event.searchFieldWeights, { document: 10, chinese: 10, hyphenated: 100 });
  event.searchResults.forEach((result, index) => {
    const text = result.isDocument() ? Comment.combineDisplayParts(result.content) : '';
    const findAll = (pattern) => text.match(pattern) ?? [];
    Object.assign(event.searchFields[index], {
      // The index strips all but Latin letters, digits and underscores from the ends of a word.
      chinese: findAll(/\p{Script=Han}+/gu)
        .map((run) => `_${run}_`)
        .join(' '),
      // A query is split at hyphens, and its parts are common words in a whole page.
      hyphenated: [...new Set(findAll(/(?<=`)\w+(?:-\w+)+(?=`)/g))].join(' '),
    });
  });
}

/** @param {string} folder relative to the checkout */
export async function buildSite(folder) {
  const parts = readParts();
  const pages = [...parts.keys()];
  const typedoc = await Application.bootstrap({
    entryPoints: ENTRIES.map(({ file }) => file),
    tsconfig: writeProject().tsconfig,
    readme: join(ROOT, 'README.md'),
    projectDocuments: pages.map((page) => join(ROOT, page)),
    sortEntryPoints: false,
    groupOrder: [...new Set(parts.values()), REFERENCE, 'Classes', 'Props', '*', 'References'],
    headings: { readme: false },
    navigation: { includeGroups: true },
    highlightLanguages: ['hcl', 'ini', 'java', 'js', 'json', 'properties', 'python', 'sh', 'ts', 'yaml'],
    searchInDocuments: true,
    searchInComments: true,
    disableSources: true,
    excludeExternals: true,
    includeVersion: true,
  });
  typedoc.converter.on(Converter.EVENT_RESOLVE_BEGIN, (context) => {
    groupProps(context);
    for (const module of context.project.children) {
      module.name = module.name === 'index' ? 'cdktf-brokers' : `cdktf-brokers/${module.name}`;
      module.comment ??= new Comment();
      module.comment.blockTags.push(new CommentTag('@group', [{ kind: 'text', text: REFERENCE }]));
    }
    context.project.documents.forEach((document, index) => {
      describePage(document, pages[index], parts.get(pages[index]));
    });
  });
  typedoc.renderer.on(Renderer.EVENT_PREPARE_INDEX, tuneSearch);
  const project = await typedoc.convert();
  if (project !== undefined) await typedoc.generateDocs(project, join(ROOT, folder));
  if (typedoc.logger.hasErrors()) throw new SetupError('The site was not written.');
}
