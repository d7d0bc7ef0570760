/** Escapes a value for a Java properties file, which is read as Latin-1 and without leading spaces. */
export function escapePropertyValue(text: string): string {
  return text
    .replaceAll('\\', '\\\\')
    .replace(/^ |[^ -~]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
}
