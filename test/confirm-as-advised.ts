/** Sets the confirmation variable that the error of `attempt` prints, and resolves to its name. */
export async function confirmAsAdvised(attempt: Promise<unknown>): Promise<string> {
  const message = await attempt.then(String, String);
  const [, name, value] = /(BROKERS_\w+)=(\S+@\S*\w)/.exec(message) ?? [];
  if (name === undefined) throw new Error(`no confirmation in: ${message}`);
  vi.stubEnv(name, value);
  return name;
}
