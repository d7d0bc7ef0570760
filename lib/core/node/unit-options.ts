/** Options of `docker run` that every unit has besides its service's settings. `check` tests them too. */

/** For every unit. */
export const UNIT_OPTIONS = ['--rm', '--init', '--network', 'host', '--pull', 'never'] as const;

/** Keeps three log files of 10 MB, whatever the engine's default driver is. */
export const LOG_OPTIONS = [
  '--log-driver=json-file',
  '--log-opt=max-size=10m',
  '--log-opt=max-file=3',
] as const;

/** For a host on a shared machine. An engine with SELinux would deny the container its folders. */
export function sharedMachineOptions(host: string): readonly string[] {
  return ['--hostname', host, '--security-opt', 'label=disable'];
}
