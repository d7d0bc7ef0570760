import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { codeOf, ROOT } from './repository';

export const READMES = ['README.md', 'README.zh-CN.md'] as const;

/** What a README tells its reader to do: run a command, or replace the program or the environment. */
export interface ReadmeStep {
  readonly kind: 'command' | 'program' | 'environment';
  readonly text: string;
}

/** Lists the steps of a README in their order, including the commands within its sentences. */
export function listReadmeSteps(page: string): readonly ReadmeStep[] {
  return codeOf(readFileSync(join(ROOT, page), 'utf8')).flatMap(({ language, text }): ReadmeStep[] => {
    if (language === 'ts') return [{ kind: 'program', text }];
    if (language === 'yaml') return [{ kind: 'environment', text }];
    if (language !== 'sh' && !(language === '' && /^np[mx] /.test(text))) return [];
    return text
      .trim()
      .split('\n')
      .map((line) => ({ kind: 'command', text: line }));
  });
}
