// @ts-check
// Checks whether this computer can reach containers by their own addresses.
import { createServer } from 'node:net';
import { run } from './command.mjs';
import { SetupError } from './report.mjs';

/**
 * For the simulator, the benchmarks and most end-to-end tests. Sends no packet to a container.
 * @throws SetupError if the engine has a network of its own
 */
export async function assertContainerAddresses() {
  if (await sharesNetworkWithEngine()) return;
  throw new SetupError(
    'This needs Linux with a local Docker engine that runs as root, because it connects to the addresses of containers. ' +
      'This engine has its own network, as with Docker Desktop, Colima or rootless Docker. ' +
      'Run this inside a Linux VM, or use `npm run demo`, `npm test` or docs/tutorial.md, which work here.',
  );
}

async function sharesNetworkWithEngine() {
  const [info, bridge] = await Promise.all([
    run('docker', ['info', '--format', '{{.OperatingSystem}} {{.SecurityOptions}}']),
    run('docker', [
      'network',
      'inspect',
      '--format',
      '{{range .IPAM.Config}}{{.Gateway}} {{.Subnet}} {{end}}',
      'bridge',
    ]),
  ]);
  // Such an engine may run beside a native one, whose bridge has the same address.
  if (/Docker Desktop|rootless/.test(info.stdout)) return false;
  // After its first start, an engine may list only the subnet. The gateway is then its first address.
  const [, start, last, isSubnet] = /\b((?:\d+\.){3})(\d+)(\/)?/.exec(bridge.stdout) ?? [];
  return start === undefined || isOwnAddress(`${start}${Number(last) + (isSubnet ? 1 : 0)}`);
}

/**
 * Binds the address, because `networkInterfaces` omits a bridge that has no container.
 * @param {string} host
 * @returns {Promise<boolean>}
 */
function isOwnAddress(host) {
  return new Promise((resolve) => {
    const server = createServer().once('error', () => resolve(false));
    server.listen({ host, port: 0 }, () => server.close(() => resolve(true)));
  });
}
