import { escapePattern } from './regular-expression';

/** A part of a regular expression, as a list of characters, classes and groups. */
type Sequence = readonly string[];

/**
 * Builds a short regular expression for exactly these strings, by writing their common beginnings and ends
 * once: `^jobs\.(?:eu|us)-[1-3]$`. It means the same to an engine that reads bytes, as RabbitMQ's does.
 */
export function compactPattern(texts: readonly string[]): string {
  const sequences = [...new Set(texts)].sort().map((text) => Array.from(text, escapePattern));
  return `^${mergeBeginnings(sequences).join('')}$`;
}

function mergeBeginnings(sequences: readonly Sequence[]): Sequence {
  const [only = []] = sequences;
  if (sequences.length === 1) return only;
  return mergeEnds(
    [...Map.groupBy(sequences, ([first]) => first)].map(([first, group]) =>
      first === undefined ? [] : [first, ...mergeBeginnings(group.map((each) => each.slice(1)))],
    ),
  );
}

function mergeEnds(sequences: readonly Sequence[]): Sequence {
  const [only = []] = sequences;
  if (sequences.length === 1) return only;
  return joinAlternatives(
    [...Map.groupBy(sequences, (each) => each.at(-1))].map(([last, group]) =>
      last === undefined ? [] : [...mergeEnds(group.map((each) => each.slice(0, -1))), last],
    ),
  );
}

function joinAlternatives(sequences: readonly Sequence[]): Sequence {
  const [only = []] = sequences;
  if (sequences.length === 1) return only;
  const texts = sequences.map((each) => each.join(''));
  const characters = texts.filter((text) => /^\w$/.test(text)).sort();
  const others = texts.filter((text) => !/^\w?$/.test(text));
  const choices = characters.length === 0 ? others : [classOf(characters), ...others];
  const atom = others.length === 0 ? choices.join('') : `(?:${choices.join('|')})`;
  return [texts.includes('') ? `${atom}?` : atom];
}

/** Writes sorted letters and digits as a class with ranges. */
function classOf(characters: readonly string[]): string {
  if (characters.length === 1) return characters.join('');
  const isWithinRun = (index: number): boolean =>
    (characters[index + 1]?.charCodeAt(0) ?? NaN) - (characters[index - 1]?.charCodeAt(0) ?? NaN) === 2;
  const marked = characters.map((character, index) => (isWithinRun(index) ? '-' : character));
  return `[${marked.join('').replace(/-+/g, '-')}]`;
}
