import * as rules from '../../../lib/rollout/rules/machine-stop';

/**
 * Replaces the safety checks before a reboot. Returns a list that gets an entry for each machine: its hosts,
 * each with the hosts that are checked with it. Restore the mocks after the test.
 * @param needed a host that must not stop
 */
export function stubMachineStop(needed = ''): readonly string[] {
  const checked: string[] = [];
  vi.spyOn(rules, 'withoutMachine').mockImplementation(async (residents, _, outage) => {
    const names = residents.map(
      ({ host, group }) => `${host} of ${group.hosts.map(({ name }) => name).join()}`,
    );
    checked.push(names.join(', '));
    if (residents.some(({ host }) => host === needed)) throw new Error(`${needed} must not stop`);
    await outage();
  });
  return checked;
}
