/** Records the machines whose failure the cloud reports, even when the monitoring host fails with them. */
const ofPlatforms = new WeakMap<object, Set<string>>();

export function recordMachineAlarm(platform: object, address: string): void {
  ofPlatforms.getOrInsert(platform, new Set()).add(address);
}

export function hasMachineAlarm(platform: object, address: string): boolean {
  return ofPlatforms.get(platform)?.has(address) ?? false;
}
