import { Annotations } from 'cdktf';
import { Construct } from 'constructs';
import { IPlatform } from '../core/platform';
import { isSharedMachine } from '../core/shared-machines';
import { HaproxyListener } from './haproxy-listener';

/** A listener that would collide with its servers uses their port plus this offset. */
const PORTS_ABOVE = 1000;

/**
 * Moves each listener off the port of its servers where the two may share a machine.
 * It also moves while they share none, so that no port changes when either group grows.
 */
export function besideServers(
  pair: Construct,
  platform: IPlatform,
  listeners: readonly HaproxyListener[],
): readonly HaproxyListener[] {
  if (platform.sharesMachines !== true) return listeners;
  return listeners.map((listener) => {
    const { name, port, servers } = listener.config();
    if (!servers.some((each) => each.port === port && isSharedMachine(platform, each.address)))
      return listener;
    const moved = listener.withDefaultPort(port + PORTS_ABOVE);
    if (moved.port !== port) {
      Annotations.of(pair).addInfo(
        `Listener ${name} uses port ${moved.port}, because its servers use ${port} on the shared machines.`,
      );
    }
    return moved;
  });
}
