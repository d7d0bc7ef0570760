/**
 * Escapes `text` for use in a regular expression: `a+b` gives `a\+b`. PCRE, JavaScript and Go read the result
 * alike. It also fits the patterns of RabbitMQ's policies and permissions.
 */
export function escapePattern(text: string): string {
  return text.replace(/[.*+?^$()|[\]{}\\]/g, '\\$&');
}

/** Builds a regular expression for exactly these strings: `^jobs\.v1$`, or `^(?:jobs\.v1|jobs\.v2)$`. */
export function exactPattern(texts: readonly string[]): string {
  const [first = '', ...others] = texts.map(escapePattern);
  return others.length === 0 ? `^${first}$` : `^(?:${[first, ...others].join('|')})$`;
}

/** Reverses `exactPattern`. Returns nothing for a pattern that `exactPattern` does not make. */
export function exactTexts(pattern: string): readonly string[] | undefined {
  const inside = pattern.replace(/^\^/, '').replace(/\$$/, '');
  const several = /^\(\?:(.*)\)$/s.exec(inside)?.[1];
  const escaped = several === undefined ? [inside] : (several.match(/(?:\\.|[^\\|])+/gs) ?? []);
  const texts = escaped.map((text) => text.replace(/\\(.)/gs, '$1'));
  return exactPattern(texts) === pattern ? texts : undefined;
}

/** Lists texts that every match of `pattern` contains: `jobs.v` and `.eu` for `^jobs\.v\d+\.eu$`. */
export function requiredTexts(pattern: string): readonly string[] {
  const texts = [''];
  let depth = 0;
  for (const [, atom = '', quantifier] of pattern.matchAll(
    /(\\\d+|\\.|\[(?:\\.|[^\]])*\]|.)([?*+]|\{[\d,]*\})?/gsu,
  )) {
    if (atom === '(') depth += 1;
    // An alternative, or an option such as `(?i)`.
    if ((atom === '|' && depth === 0) || pattern.startsWith('(?i)')) return [];
    const isLiteral = depth === 0 && quantifier === undefined && /^(?:\\\W|[^\\.^$[?])$/u.test(atom);
    texts.push(isLiteral ? `${texts.pop()}${atom.replace(/^\\/, '')}` : '');
    if (atom === ')') depth -= 1;
  }
  return texts.filter((text) => text !== '');
}
