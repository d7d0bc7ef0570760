// Locks between processes. Without them, two setups would run `npm ci` in the same folder, and two demos
// would deploy the same stack.
import { createHash } from 'node:crypto';
import { rmSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { ROOT } from './paths.mjs';
import { step } from './report.mjs';

/**
 * Runs `work` while holding the lock for `subject` in `scope`, which is this checkout by default. The lock
 * applies to all processes in this network namespace.
 *
 * The lock is an abstract Unix socket address. Linux binds it atomically, and releases it however the process
 * exits. No library is used, because setup needs the lock before any package is installed. macOS has no such
 * addresses, so it uses a socket file. Windows, where only unit tests run, locks nothing.
 */
export async function exclusively(subject, work, scope = ROOT) {
  if (process.platform === 'win32') return work();
  const name = `brokers-${subject}-${createHash('sha256').update(scope).digest('hex').slice(0, 32)}`;
  // Not in TMPDIR, which a test run changes, and which is too long for a socket on macOS.
  const address = process.platform === 'linux' ? `\0${name}` : `/tmp/${name}-${process.getuid()}`;
  let lock = await take(address);
  if (lock === undefined) {
    await step(`waiting for the ${subject} that runs already, process ${await owner(address)}`, async () => {
      while ((lock = await take(address)) === undefined) await freed(address);
    });
  }
  try {
    return await work();
  } finally {
    lock.release();
  }
}

/**
 * Runs `work` under a lock for the whole engine, because tests use the same Docker names in every checkout.
 */
export function aloneOnEngine(work) {
  return exclusively('engine tests', work, process.env.DOCKER_HOST ?? 'the local socket');
}

/** Tries to acquire the lock. Resolves to `{ release }`, or to undefined if another process holds it. */
function take(address) {
  const waiting = new Set();
  return new Promise((resolve, reject) => {
    const server = createServer((socket) => {
      waiting.add(socket.unref());
      socket.on('error', () => undefined).on('close', () => waiting.delete(socket));
      socket.write(`${process.pid}\n`);
    });
    server.once('error', (error) => (error.code === 'EADDRINUSE' ? resolve(undefined) : reject(error)));
    server.listen({ path: address }, () => {
      const release = () => {
        server.close();
        for (const socket of waiting) socket.destroy();
      };
      resolve({ release });
    });
    server.unref();
  });
}

/** Resolves to the PID of the lock's holder, or to `?` if it has just exited. */
function owner(address) {
  return new Promise((resolve) => {
    const socket = connect({ path: address });
    socket.once('data', (data) => {
      resolve(String(data).trim());
      socket.destroy();
    });
    socket.once('error', () => resolve('?')).once('close', () => resolve('?'));
  });
}

/** Resolves when the lock is released. */
function freed(address) {
  return new Promise((resolve) => {
    const socket = connect({ path: address });
    socket.on('data', () => undefined);
    socket.on('error', ({ code }) => {
      // A killed holder leaves its socket file behind.
      if (code === 'ECONNREFUSED' && address.startsWith('/')) rmSync(address, { force: true });
    });
    socket.once('close', resolve);
  });
}
