import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ALERTS_PAGE, findAdvice } from '../../lib/monitoring/config/advice';

describe("an alert's advice", () => {
  it.each(['en', 'zh'] as const)('exists for each section in %s, without links or headings', (language) => {
    const page = readFileSync(join(__dirname, '../..', ALERTS_PAGE[language]), 'utf8');
    for (const name of page.match(/(?<=^### ).*/gm) ?? []) {
      expect(findAdvice(name, language), name).toMatch(/^.{10}/);
      expect(findAdvice(name, language), name).not.toMatch(/\]\(|^#|\*\*|\n\n|^Warning, |^警告，/m);
    }
  });

  it('has the sections that it refers to, and names the other pages', () => {
    expect(findAdvice('MaxmemoryReached', 'en')?.split('\n')).toEqual([
      'The primary is at 99% of `maxmemory`. See MaxmemoryNear.',
      expect.stringMatching(/^MaxmemoryNear: A server is above 90%.* Delete keys, or raise `memoryMiB`\.$/),
      'In the manual: valkey.md',
    ]);
  });

  it('has a line for each item of a list', () => {
    expect(findAdvice('DiskFillsSoon', 'zh')).toMatch(/：\n`data`：.*\n`system`：.*$/);
  });
});
