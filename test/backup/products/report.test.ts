import { python } from './python';

type Section = readonly [things: string, verb: string, items: readonly string[]];

const printed = (how: 'preview' | 'summary', ...sections: readonly Section[]): unknown =>
  python(
    'core',
    `from restore_report import *\nanswer([*${how}(Section(*each) for each in given)])`,
    sections,
  );

describe('the report of a restore', () => {
  it('limits each section by itself, so that many topics hide no ACL', () => {
    const topics = Array.from({ length: 1000 }, (_, index) => `t${index}`);
    const lines = printed('preview', ['topics', 'add', topics], ['ACLs', 'add', ['one']]) as string[];
    expect([lines[0], ...lines.slice(25)]).toEqual([
      'topics to add: 1000',
      '  t24',
      '  and 975 more',
      'ACLs to add: 1',
      '  one',
    ]);
  });

  it('escapes control characters, and shortens long names', () => {
    expect(printed('preview', ['users', 'add', ['a\n\u001B[2J 手', 'x'.repeat(300)]])).toEqual([
      'users to add: 2',
      String.raw`  a\n\x1b[2J 手`,
      `  ${'x'.repeat(197)}...`,
    ]);
  });

  it('says when nothing changes', () => {
    expect(printed('preview', ['users', 'add', []])).toEqual(['nothing to change']);
    expect(printed('summary', ['users', 'add', []])).toEqual(['nothing changed']);
  });

  it('counts what has changed', () => {
    expect(printed('summary', ['offsets', 'rewind', ['a', 'b']], ['topics', 'leave', ['c']])).toEqual([
      'offsets rewound: 2',
      'topics left as they are: 1',
    ]);
  });
});
