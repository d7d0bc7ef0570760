import { programOf, STARTERS } from '../../lib/command/starters';
import { problemsOf } from '../docs/compiler';
import { synthesise } from '../docs/program';

const MACHINES = ['ops@10.0.0.11', { login: 'mq-2', address: '10.0.0.12' }, 'ops@10.0.0.13:2222'];
const PROGRAMS = Object.entries(STARTERS).flatMap(([kind, starter]) =>
  (['docker', 'alicloud', 'ssh'] as const).map((platform) => ({
    kind,
    platform,
    text: programOf(kind, starter, { platform, machines: MACHINES, isInChina: kind === 'kafka' }),
  })),
);

describe('the programs of init', () => {
  it('compile', () => {
    const imports = new Set(PROGRAMS.flatMap(({ text }) => text.match(/^import .*\n/gm)));
    const bodies = PROGRAMS.map(({ text }) => `{\n${text.replace(/^import .*\n/gm, '')}}\n`);
    expect(problemsOf([...imports, ...bodies].join(''))).toEqual([]);
  });

  it.each(PROGRAMS)('synthesise three hosts of $kind on $platform', ({ kind, text }) => {
    expect(JSON.stringify(synthesise(text).resource)).toContain(`${kind}-3`);
  });
});
