import { Fault, Injection, repeatedly, Step } from './fault';
import { pick } from './schedule';

/** Chooses a host just before the fault is injected. `draw` is a random number in [0, 1). */
export type Target = (draw: number) => Promise<string>;

/** Chooses one of `hosts` at random. */
export function anyOf(hosts: readonly string[]): Target {
  return (draw) => Promise.resolve(pick(hosts, draw));
}

/** Runs `docker kill` with SIGKILL, to simulate a power loss. */
export function kill(name: string, target: Target, holdSeconds: Fault['holdSeconds'] = [1, 4]): Fault {
  return onHosts(name, holdSeconds, (draw) => target(draw).then((host) => [host]), killHosts);
}

/** Kills several containers at the same moment, e.g. all services of a host. */
export function killTogether(
  name: string,
  choose: (draw: number) => Promise<readonly string[]>,
  holdSeconds: Fault['holdSeconds'] = [1, 4],
): Fault {
  return onHosts(name, holdSeconds, choose, killHosts);
}

/** Stops a host gracefully with SIGTERM. */
export function stop(name: string, target: Target, holdSeconds: Fault['holdSeconds'] = [1, 4]): Fault {
  return onHosts(name, holdSeconds, (draw) => target(draw).then((host) => [host]), stopHosts);
}

/** Stops several containers at the same moment, as the reboot of their machine does. */
export function stopTogether(
  name: string,
  choose: (draw: number) => Promise<readonly string[]>,
  holdSeconds: Fault['holdSeconds'] = [1, 4],
): Fault {
  return onHosts(name, holdSeconds, choose, stopHosts);
}

/** Pauses a host with its connections still open, for longer than a publisher waits for a confirm. */
export function pause(name: string, target: Target, holdSeconds: Fault['holdSeconds'] = [6, 12]): Fault {
  return onHosts(
    name,
    holdSeconds,
    (draw) => target(draw).then((host) => [host]),
    ([host = '']) => ({
      inject: [freezing(host)],
      heal: [{ command: ['docker', 'unpause', host], doneAlready: /is not paused/ }],
    }),
  );
}

/** Holds `fault` until the command `wait` has ended. Its `holdSeconds` count from then. */
export function until(wait: Step, fault: Fault): Fault {
  return {
    ...fault,
    aim: async (draw) => {
      const injection = await fault.aim(draw);
      return { ...injection, inject: [...injection.inject, wait] };
    },
  };
}

/** Pauses a host. The caller has to unpause or kill it. */
export function freeze(host: string): Promise<void> {
  return repeatedly(freezing(host));
}

/** Makes the step that pauses a host. */
export function freezing(host: string): Step {
  return { command: ['docker', 'pause', host], doneAlready: /is already paused/ };
}

/** Stops all of `hosts` gracefully and starts them again, all at once. */
export function restartAll(hosts: readonly string[], holdSeconds: Fault['holdSeconds'] = [0, 2]): Fault {
  return onHosts('restart all', holdSeconds, () => Promise.resolve(hosts), stopHosts);
}

/** Kills all of `hosts` at once, to simulate a power loss. */
export function killAll(hosts: readonly string[], holdSeconds: Fault['holdSeconds'] = [0, 2]): Fault {
  return onHosts('kill all', holdSeconds, () => Promise.resolve(hosts), killHosts);
}

type Steps = Pick<Injection, 'inject' | 'heal'>;

function onHosts(
  name: string,
  holdSeconds: Fault['holdSeconds'],
  choose: (draw: number) => Promise<readonly string[]>,
  steps: (hosts: readonly string[]) => Steps,
): Fault {
  return {
    name,
    holdSeconds,
    aim: async (draw) => {
      const hosts = await choose(draw);
      return { target: hosts.join(', '), ...steps(hosts) };
    },
  };
}

function killHosts(hosts: readonly string[]): Steps {
  return {
    inject: [{ command: ['docker', 'kill', '--signal', 'KILL', ...hosts], doneAlready: /is not running/ }],
    heal: [start(hosts)],
  };
}

function stopHosts(hosts: readonly string[]): Steps {
  return { inject: [{ command: ['docker', 'stop', '--time', '60', ...hosts] }], heal: [start(hosts)] };
}

/** Has no effect on hosts that are already running. */
function start(hosts: readonly string[]): Step {
  return { command: ['docker', 'start', ...hosts] };
}
