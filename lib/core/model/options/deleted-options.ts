/** The replacement of each deleted option. Ignoring one could remove hosts or change a secret. */
const REPLACEMENTS = new Map([
  ['administratorPassword', 'administrator.password'],
  ['allowPlaintext', 'plain'],
  ['brokerProperties', 'settings'],
  ['certificateAuthority', 'authority'],
  ['deletionProtection', 'removalPolicy'],
  ['erlangCookie', 'innerPassword'],
  ['extraBrokerLines', 'extraLines'],
  ['extraConfiguration', 'extraLines'],
  ['extraDefaultsLines', 'extraLines.defaults'],
  ['extraGlobalLines', 'extraLines.global'],
  ['nodes', 'hosts'],
  ['properties', 'settings'],
]);

/** Returns the option among `known` that takes the value of the deleted option `name`, if there is one. */
export function findReplacement(name: string, known: readonly string[]): string | undefined {
  const replacement = REPLACEMENTS.get(name);
  return known.some((option) => option === replacement?.split('.')[0]) ? replacement : undefined;
}
