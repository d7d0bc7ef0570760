// Forwards an engine's socket and published ports to another network namespace, as Lima does for Colima.
// Arguments: `engine` or `laptop` for the side that it runs on, the socket between the two, the engine's
// socket, and the socket that the laptop gets for it.
import { get } from 'node:http';
import { connect, createServer, Server, Socket } from 'node:net';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

/** Like Lima, it notices a new or closed port only after a while. */
const POLL_MILLISECONDS = 1000;
const HALF_OPEN = { allowHalfOpen: true };
const [side, link = '', engineSocket = '', laptopSocket = ''] = process.argv.slice(2);

interface Container {
  readonly Ports: readonly { readonly PublicPort?: number }[] | null;
}

function join(one: Socket, other: Socket): void {
  one.on('error', () => other.destroy()).pipe(other);
  other.on('error', () => one.destroy()).pipe(one);
}

/** Each connection begins with two bytes, which are the number of the port. */
function serveEngine(): void {
  createServer(HALF_OPEN, (socket) => {
    socket.once('data', (data: Buffer) => {
      socket.pause().unshift(data.subarray(2));
      join(socket, connect({ host: '127.0.0.1', port: data.readUInt16BE(), ...HALF_OPEN }));
    });
  }).listen(link);
}

/** Skips a port that another program holds, and reports nothing. */
function forwardPort(port: number): Server {
  const server = createServer(HALF_OPEN, (socket) => {
    const inner = connect({ path: link, ...HALF_OPEN });
    inner.write(Buffer.from([port >> 8, port & 255]));
    join(socket, inner);
  });
  return server.on('error', () => undefined).listen(port, '127.0.0.1');
}

async function listPublishedPorts(): Promise<readonly number[]> {
  const containers = await new Promise<unknown>((resolve, reject) => {
    get({ socketPath: engineSocket, path: '/containers/json' }, (response) => {
      resolve(json(response));
    }).on('error', reject);
  });
  return (containers as readonly Container[]).flatMap(({ Ports }) =>
    (Ports ?? []).flatMap(({ PublicPort }) => PublicPort ?? []),
  );
}

async function serveLaptop(): Promise<void> {
  createServer(HALF_OPEN, (socket) => {
    join(socket, connect({ path: engineSocket, ...HALF_OPEN }));
  }).listen({ path: laptopSocket, readableAll: true, writableAll: true });
  const servers = new Map<number, Server>();
  for (;;) {
    const ports = await listPublishedPorts();
    for (const port of ports) if (!servers.has(port)) servers.set(port, forwardPort(port));
    for (const [port, server] of servers) if (!ports.includes(port) && servers.delete(port)) server.close();
    await sleep(POLL_MILLISECONDS);
  }
}

// Ends with the test, even if that is killed.
process.stdin.resume().on('end', () => process.exit());
if (side === 'engine') serveEngine();
else void serveLaptop();
