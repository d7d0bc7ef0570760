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
  const block = readBlocks(PAGE, product, framework, language)[index];
  if (block === undefined) throw new Error(`${PAGE} has no ${language} block under ${product}, ${framework}`);
  return block;
}

/** Reads the code blocks of one language below a second-level and a third-level heading of `page`. */
export function readBlocks(
  page: string,
  heading: string,
  subheading: string,
  language: string,
): readonly string[] {
  const sections = (sectionsOf(page).get(heading) ?? '').split(/^### /m);
  const section = sections.find((text) => text.startsWith(`${subheading}\n`)) ?? '';
  return codeOf(section).flatMap((code) => (code.language === language ? code.text : []));
}
