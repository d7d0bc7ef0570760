/** Reads the advice for each alert from the manual's page on alerts. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PACKAGE_FOLDER } from '../../core/folder';
import { LocalizedText } from '../../core/model/product/metrics';

/** The page in each language, relative to the package. */
export const ALERTS_PAGE: LocalizedText = { en: 'docs/alerts.md', zh: 'docs/zh-CN/alerts.md' };
const FURTHER_READING: LocalizedText = { en: 'In the manual: ', zh: '参见手册：' };

const SECTION = /^### (\w+)\n([^]*?)(?=^#|(?![^]))/gm;
const LINK = /\[([^\]]+)\]\((?:\.\.\/)?([^)#]*)#?([^)]*)\)/g;
/** Matches a first sentence that has only the severity and the duration, which an alert shows itself. */
const SEVERITY = /^(?:(?:Outage|Critical|Warning)(?:, [\w ]+)?\. |(?:服务中断|严重|警告)(?:，[^，。]+)?。)/;

const pages = new Map<keyof LocalizedText, ReadonlyMap<string, string>>();

/**
 * Returns an alert's section, followed by the sections that it links to. It has one paragraph on each line,
 * and no markup but backticks.
 * @returns undefined if the manual has no such section
 */
export function findAdvice(alert: string, language: keyof LocalizedText): string | undefined {
  const sections = pages.get(language) ?? readSections(language);
  pages.set(language, sections);
  const own = sections.get(alert);
  if (own === undefined) return undefined;
  const anchors = [...own.matchAll(LINK)].flatMap(([, , page, anchor]) => (page === '' ? [anchor] : []));
  const linked = [...sections].filter(([name]) => anchors.includes(name.toLowerCase()));
  const text = [own, ...linked.map(([name, section]) => `${name}: ${section}`)].join('\n');
  const others = new Set([...text.matchAll(LINK)].flatMap(([, , page = '']) => (page === '' ? [] : [page])));
  const reading = others.size === 0 ? [] : [FURTHER_READING[language] + [...others].join(', ')];
  return [text.replace(LINK, '$1'), ...reading].join('\n');
}

function readSections(language: keyof LocalizedText): ReadonlyMap<string, string> {
  const path = join(PACKAGE_FOLDER, ALERTS_PAGE[language]);
  // Tools that prune node_modules delete Markdown files. Alerts work without advice.
  const page = existsSync(path) ? readFileSync(path, 'utf8').replaceAll('\r\n', '\n') : '';
  return new Map(
    [...page.matchAll(SECTION)].map(([, name = '', text = '']) => [
      name,
      joinLines(text).replace(SEVERITY, ''),
    ]),
  );
}

/** Puts each paragraph and each item of a list on one line. */
function joinLines(text: string): string {
  return text
    .trim()
    .split(/\n\n|\n(?=- )/)
    .map((paragraph) => paragraph.replace(/^- /, '').replace(/\n */g, ' '))
    .join('\n');
}
