/** Finds programs on this computer that hold a port. An engine in a virtual machine does not notice them. */
import { connect, isIPv6 } from 'node:net';
import { networkInterfaces } from 'node:os';
import { Engine, pause } from '../../rollout/agent/engine/engine';
import { isOnThisComputer, readEngineUrl } from './engine-url';
import { MachinePort, onlyAddressOf } from './port-collision';

/** Such an engine still forwards a port for some seconds after its container has gone. */
const ATTEMPTS = 12;
const PAUSE_MILLISECONDS = 500;
const CONNECT_MILLISECONDS = 2000;

/** Whether `at` accepts connections on this computer. It is false for an engine on another computer. */
export async function isHeldHere(engine: Pick<Engine, 'run'>, at: MachinePort): Promise<boolean> {
  const url = await readEngineUrl(engine);
  if (url === undefined || !isOnThisComputer(url)) return false;
  for (let attempt = 1; ; attempt++) {
    const answers = await Promise.all(listOwnAddresses(at).map((address) => accepts(address, at.port)));
    if (!answers.includes(true)) return false;
    if (attempt === ATTEMPTS) return true;
    await pause(PAUSE_MILLISECONDS);
  }
}

/** Lists the addresses of this computer that the port needs. One of the virtual machine is not among them. */
function listOwnAddresses(at: MachinePort): readonly string[] {
  const only = onlyAddressOf(at);
  if (only?.startsWith('127.') === true) return [only];
  const own = Object.values(networkInterfaces()).flatMap((list = []) => list.map(({ address }) => address));
  if (only !== undefined) return own.filter((address) => address === only);
  return own.filter((address) => at.address === undefined || isIPv6(address) === isIPv6(at.address));
}

/** Connects instead of binding, because macOS lets one address be bound while a program listens on all. */
function accepts(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout: CONNECT_MILLISECONDS });
    const end = (answer: boolean) => (): void => {
      socket.destroy();
      resolve(answer);
    };
    socket.on('connect', end(true)).on('error', end(false)).on('timeout', end(false));
  });
}
