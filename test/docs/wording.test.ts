import { pages, proseOf } from './repository';

/** Words that the manual no longer uses, each with what to write instead. */
const RETIRED: readonly (readonly [word: RegExp, instead: string])[] = [
  [/(?<!connection )\brefus(?:e[sd]?|ing|als?)\b/gi, 'reject, fail or error'],
  [/\bformer\b/gi, 'previous'],
  [/\bfloating address(?:es)?\b/gi, 'virtual IP'],
  [/\bprocessors?\b/gi, 'CPU'],
  [/\bledgers?\b/gi, 'record of managed objects'],
  [/\b(?:keeper|courier|giver)s?\b/gi, 'backup sidecar, backup agent, source service or watchdog'],
  [/\bworkshops?\b/gi, 'image builder'],
  [/\b(?:mend(?:s|ed)?|cure[sd]?)\b/gi, 'fix'],
  [/\bfound(?:s|ed|ing)\b/gi, 'bootstrap'],
  [/\bgates?\b/gi, 'safety check'],
  [/\bblanks\b/gi, 'whitespace'],
  [/\bpatience\b/gi, 'timeout'],
  [/\binner password\b/gi, 'inter-node password'],
  [/\b(?:leaves?|left) the code\b/gi, 'is removed from the code'],
];

/** Lists the retired words in the prose of a page, each with its replacement. */
function retiredIn(page: string): string[] {
  const prose = proseOf(page)
    .replace(/\]\([^)]*\)/g, ']')
    .replace(/\s+/g, ' ');
  return RETIRED.flatMap(([word, instead]) =>
    (prose.match(word) ?? []).map((found) => `${found}: write ${instead}`),
  );
}

describe('retired words', () => {
  it('are found in prose, but not in code or link targets', () => {
    expect(retiredIn('Synth refuses a floating\naddress.')).toHaveLength(2);
    expect(retiredIn('Connection refused by [ZooKeeper](a.md#the-ledger): `former`.')).toEqual([]);
  });

  it.each(pages().filter(({ path }) => /^(?:README|CHANGELOG|docs\/[^/]+|examples\/.+)\.md$/.test(path)))(
    'are not in $path',
    ({ text }) => {
      expect(retiredIn(text)).toEqual([]);
    },
  );
});
