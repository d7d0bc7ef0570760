import { IO } from '../../lib/rollout/agent/process/console';
import { SshClient } from '../../lib/ssh/agent/client';
import { Session } from '../../lib/ssh/agent/session';
import { SshMachine } from '../../lib/ssh/agent/ssh-machine';

/** Its commands end only with the session. */
class SlowSession {
  public isOpen = true;
  private end = (): void => undefined;

  public run(): Promise<undefined> {
    return new Promise((resolve) => {
      this.end = () => {
        resolve(undefined);
      };
      if (!this.isOpen) this.end();
    });
  }

  public close(): void {
    this.isOpen = false;
    this.end();
  }
}

afterEach(() => {
  vi.restoreAllMocks();
});

it.each(['runs', 'connects'])(
  'a machine that is closed while a command %s leaves no session',
  async (step) => {
    const sessions: SlowSession[] = [];
    vi.spyOn(Session, 'open').mockImplementation(() => {
      sessions.push(new SlowSession());
      return Promise.resolve(sessions.at(-1) as unknown as Session);
    });
    const client = { login: 'ops@server', withLock: (open: () => unknown) => open() };
    const machine = new SshMachine(client as unknown as SshClient, IO);
    const command = machine.exec('sleep 60');
    if (step === 'runs') await IO.pause(0);
    machine.close();
    await expect(command).rejects.toThrow('the connection to ops@server is closed');
    expect(sessions.map(({ isOpen }) => isOpen)).toEqual([false]);
  },
);
