import { UnreachableMachineError } from '../../lib/machine/agent/pool/pool';
import { awaitBoot } from '../../lib/machine/agent/pool/reboot';
import { SshClient } from '../../lib/ssh/agent/client';
import { Session } from '../../lib/ssh/agent/session';
import { SshMachine } from '../../lib/ssh/agent/ssh-machine';

interface Site {
  /** When the server first accepts a login. */
  readonly loginsAtSeconds: number;
  readonly connectionsPerFailure?: number;
  /** How many connections the firewall has counted at the start. */
  readonly earlier?: number;
}

/** A server behind `ufw limit`, whose two rules of iptables' module `recent` each record a connection. */
function simulate(site: Site) {
  const { connectionsPerFailure = 1, earlier = 0 } = site;
  const seen = { now: 0, rejected: 0, connections: 0 };
  const recorded = Array.from({ length: earlier }, () => 0);
  const passes = (): boolean => {
    seen.connections++;
    recorded.push(seen.now);
    if (recorded.filter((time) => seen.now - time <= 30_000).length < 6) return true;
    recorded.push(seen.now);
    seen.rejected++;
    return false;
  };
  const session = { isOpen: true, run: () => Promise.resolve({ code: 0, stdout: 'second', stderr: '' }) };
  vi.spyOn(Session, 'open').mockImplementation(() => {
    seen.now += 100;
    if (passes() && seen.now >= site.loginsAtSeconds * 1000)
      return Promise.resolve(session as unknown as Session);
    if (connectionsPerFailure === 2) passes();
    return Promise.reject(new UnreachableMachineError('the login failed', '', false));
  });
  const io = {
    print: () => undefined,
    now: () => seen.now,
    pause: (milliseconds: number) => Promise.resolve(void (seen.now += milliseconds)),
  };
  const client = { login: 'ops@server', connectionsPerFailure, withLock: (open: () => unknown) => open() };
  return { seen, io, session, machine: new SshMachine(client as unknown as SshClient, io) };
}

afterEach(() => {
  vi.restoreAllMocks();
});

describe('a server behind ufw limit', () => {
  it.each([
    [3, 1, 11],
    [10, 1, 11],
    [200, 1, 11],
    [10, 2, 22],
    [200, 2, 22],
  ])(
    'that boots in %i s rejects nothing, with %i connections for each failure',
    async (loginsAtSeconds, connectionsPerFailure, lateSeconds) => {
      const { seen, io, machine } = simulate({ loginsAtSeconds, connectionsPerFailure });
      await awaitBoot(io, machine, 'first');
      expect(seen.rejected).toBe(0);
      expect(seen.now / 1000).toBeLessThan(loginsAtSeconds + lateSeconds + 2);
    },
  );

  it.each([1, 2])(
    'ends a block that others have caused, with %i connections for each failure',
    async (count) => {
      const { seen, io, machine } = simulate({
        loginsAtSeconds: 0,
        connectionsPerFailure: count,
        earlier: 9,
      });
      await awaitBoot(io, machine, 'first');
      expect([seen.rejected > 0, seen.now < 70_000]).toEqual([true, true]);
    },
  );

  it('is reached again after a lost connection', async () => {
    const site = { loginsAtSeconds: 0 };
    const { seen, machine, session } = simulate(site);
    await machine.connect();
    session.isOpen = false;
    site.loginsAtSeconds = 40;
    await machine.connect();
    expect([seen.rejected, seen.now > 40_000, seen.now < 52_000]).toEqual([0, true, true]);
  });

  it('gets no connection for each command while it is down, and no command waits', async () => {
    const { seen, machine } = simulate({ loginsAtSeconds: 900 });
    for (let count = 0; count < 8; count++)
      await expect(machine.exec('true')).rejects.toThrow('the login failed');
    expect(seen).toEqual({ now: 100, rejected: 0, connections: 1 });
  });
});
