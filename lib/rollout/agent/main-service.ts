/** Words the refusal for a host whose data would lie elsewhere, since it gains or loses its main service. */
export function otherMainService(wasMain: boolean): string {
  return (
    `has had ${wasMain ? 'a' : 'no'} main service so far, and would not find its data: ` +
    `keep its first service with isMain: ${wasMain}, or give the group another name, which makes it anew`
  );
}
