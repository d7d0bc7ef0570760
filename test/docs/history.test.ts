// Pages describe today's product. Only the changelog speaks of earlier releases.
import { pages } from './repository';

const HISTORY = [
  /\b(?:release|from|of|since|before|until|in) 0\.\d(?:\.\d)?\b(?![.\d]| (?:s|ms|of|to)\b)/i,
  /\b0\.\d(?:\.\d)? or (?:earlier|before|older)/,
  /\b(?:earlier|older|previous|former) releases?\b/i,
  /\bafter upgrading (?:the|this) package/i,
  /\b(?:formerly|previously called|was renamed|unpatched image)\b/i,
  /\b0\.\d(?:\.\d)? ?(?:及|或)(?:更早|以前)|旧版本的本|未打补丁的镜像/,
];

/** Lists the sentences that speak of an earlier release, unless they describe a stored format. */
function findHistory(text: string): readonly string[] {
  return text
    .replace(/(?<=[^\n|])\n(?=[^\n|-])/g, ' ')
    .split(/(?<=[.。])\s|\n/)
    .filter((sentence) => HISTORY.some((each) => each.test(sentence)) && !/\bformats?\b|格式/.test(sentence));
}

it.each([
  ['A FIFO topic from 0.6 or earlier uses all broker groups.', 1],
  ['After upgrading\nthis package, deploy once.', 1],
  ['Deployments of earlier releases have no id. It may lose what release 0.7.0 loses.', 2],
  ['0.6 及更早版本创建的 Topic', 1],
  ['An older release refuses a backup of a newer format.', 0],
  ['It ends in 0.5 s, from RabbitMQ 4.0, with a watermark of 0.6 of the memory.', 0],
])('%j has %i sentences of history', (text, count) => {
  expect(findHistory(text)).toHaveLength(count);
});

it('no page speaks of an earlier release', () => {
  const found = pages()
    .filter(({ path }) => path !== 'CHANGELOG.md')
    .flatMap(({ path, text }) => findHistory(text).map((sentence) => `${path}: ${sentence}`));
  expect(found).toEqual([]);
});
