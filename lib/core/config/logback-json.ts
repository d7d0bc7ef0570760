/** Replaces what a JSON string cannot hold. Logback would end an option at a quote, so the patterns name none. */
const ESCAPES = [
  [String.raw`[\x22\x5c]`, String.raw`\\$0`],
  [String.raw`\n`, String.raw`\\n`],
  [String.raw`\t`, String.raw`\\t`],
  [String.raw`[\x00-\x1f]`, '?'],
] as const;

/**
 * Returns a pattern of Logback that writes one JSON object a line. It needs no encoder beyond Logback's own.
 * @param message conversion that gives the text of an event
 */
export function logbackJsonPattern(message = '%m'): string {
  const members = {
    time: `%d{"yyyy-MM-dd'T'HH:mm:ss.SSSXXX",UTC}`,
    level: '%p',
    logger: '%c',
    message: escaped(message),
    exception: escaped('%ex{5}'),
  };
  const texts = Object.entries(members).map(([name, conversion]) => `"${name}":"${conversion}"`);
  // Without %nopex, Logback appends the stack trace once more.
  return `{${texts.join(',')}}%nopex%n`;
}

function escaped(conversion: string): string {
  return ESCAPES.reduce((inner, [found, put]) => `%replace(${inner}){'${found}','${put}'}`, conversion);
}
