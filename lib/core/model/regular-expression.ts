/**
 * A regular expression for `text` as it is, to be put into a larger one: `a+b` gives `a\+b`. PCRE, JavaScript and Go read
 * it alike; the broker takes it in the patterns of policies and permissions.
 */
export function escapePattern(text: string): string {
  return text.replace(/[.*+?^$()|[\]{}\\]/g, '\\$&');
}

/** A regular expression for exactly these texts: `^jobs\.v1$`, or `^(?:jobs\.v1|jobs\.v2)$`. */
export function exactPattern(texts: readonly string[]): string {
  const [first = '', ...others] = texts.map(escapePattern);
  return others.length === 0 ? `^${first}$` : `^(?:${[first, ...others].join('|')})$`;
}

/** The texts of which `exactPattern` makes `pattern`; undefined for one that it does not make. */
export function exactTexts(pattern: string): readonly string[] | undefined {
  const inside = pattern.replace(/^\^/, '').replace(/\$$/, '');
  const several = /^\(\?:(.*)\)$/s.exec(inside)?.[1];
  const escaped = several === undefined ? [inside] : (several.match(/(?:\\.|[^\\|])+/gs) ?? []);
  const texts = escaped.map((text) => text.replace(/\\(.)/gs, '$1'));
  return exactPattern(texts) === pattern ? texts : undefined;
}

/** Returns a text that all matches of `pattern` begin with: `jobs.` for `^jobs\.v\d`. It is empty where none is evident. */
export function literalPrefix(pattern: string): string {
  if (pattern.includes('|')) return '';
  // A character before a quantifier may be missing.
  const [, escaped = ''] = /^\^((?:[\w:/-]|\\\.)*)(?![?*{])/.exec(pattern) ?? [];
  return escaped.replaceAll('\\', '');
}
