import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { documentationDiagrams, drawDiagram, DIAGRAMS } from '../../stacks/diagrams';
import { pages, ROOT } from './repository';

const AGAIN = 'draw it again with `npm run diagram -- --docs`';
const diagrams = documentationDiagrams(ROOT);

describe('the diagrams of the documentation', () => {
  it.each(diagrams)('show what is deployed: $name', async ({ name, stack, variables = {} }) => {
    const file = join(ROOT, DIAGRAMS, `${name}.svg`);
    const now = existsSync(file) ? readFileSync(file, 'utf8') : '';
    expect(now === (await drawDiagram(stack, variables)), `${name}.svg is stale: ${AGAIN}`).toBe(true);
  });

  it('are all in the list', () => {
    const files = readdirSync(join(ROOT, DIAGRAMS)).filter((file) => file.endsWith('.svg'));
    expect(files.sort()).toEqual(diagrams.map(({ name }) => `${name}.svg`).sort());
  });

  it('are each on a page', () => {
    const text = pages()
      .map((page) => page.text)
      .join('\n');
    expect(diagrams.filter(({ name }) => !text.includes(`pictures/${name}.svg)`))).toEqual([]);
  });

  it('reject a stack that does not exist, and name those that do', async () => {
    await expect(drawDiagram('nonsense', {})).rejects.toThrow(
      /there is no stack nonsense: use one of local, .*prod/,
    );
  });
});
