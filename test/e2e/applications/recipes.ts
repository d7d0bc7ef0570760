import { codeOf, sectionsOf } from '../../docs/repository';

const PAGE = 'docs/applications.md';

/**
 * Reads a code block from the manual's page on applications, so that tests run what users copy.
 * @param product a second-level heading
 * @param framework a third-level heading below it
 * @param index counts the blocks of that language
 * @throws Error when the page has no such block
 */
export function readRecipe(product: string, framework: string, language: string, index = 0): string {
  const sections = (sectionsOf(PAGE).get(product) ?? '').split(/^### /m);
  const section = sections.find((text) => text.startsWith(`${framework}\n`)) ?? '';
  const block = codeOf(section).filter((code) => code.language === language)[index];
  if (block === undefined) throw new Error(`${PAGE} has no ${language} block under ${product}, ${framework}`);
  return block.text;
}
