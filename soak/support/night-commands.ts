import { Login } from '../../test/e2e/contract/row';
import { ROWS } from '../../test/e2e/contract/rows';
import { Traffic } from '../../test/e2e/traffic/traffic';
import { FirstProject, ProductTool, succeeding } from '../../test/e2e/support/first-project';

/** A deployed project as written by `init`, and the details that differ between platforms. */
export interface Night {
  readonly project: FirstProject;
  readonly group: string;
  readonly tool: ProductTool;
  /** Matches the address that `connect` prints. */
  readonly endpoint: RegExp;
  /** Stops all services of a host. */
  readonly stop: (host: string) => Promise<unknown>;
}

/** Declares the tests of the commands that on-call operators use. */
export function nightCommands({ project, group, tool: [kind, tool, told], endpoint, stop }: Night): void {
  const brokers = (...words: string[]): Promise<string> => succeeding(project.brokers(...words));
  const last = `${group}-3`;
  let login: Login;

  it('gives a client everything that it needs, and loses nothing in a switch-over and a restart', async () => {
    login = await project.login(group);
    expect(login.endpoint).toMatch(endpoint);
    const traffic = await Traffic.start((await ROWS[kind]()).ROW.client(login));
    expect(await brokers('switch-over', group)).toContain('is now led by');
    expect(await brokers('restart', `${group}-2`)).toContain('restarted and healthy');
    expect(await traffic.stop()).toMatchObject({ lost: [] });
  });

  it("runs the product's own tool", async () => {
    expect(await brokers('cli', group, '--', ...tool)).toContain(told);
  });

  it('loses nothing in a drill, and is as declared afterwards', async () => {
    expect(await brokers('drill', group, '--yes')).toMatch(/ [1-9]\d+ confirmed, 0 lost/);
    expect(await brokers('status', '--verbose')).toMatch(
      /3 of 3 healthy\n.*memory \d+.*, disk \d+.*, may stop/,
    );
  });

  it('rejects a drill while a host is down, and has its logs but no password for support', async () => {
    await stop(last);
    expect(await project.brokers('drill', group, '--yes')).toMatchObject({
      code: 1,
      output: expect.stringContaining('no spare replica') as string,
    });
    expect(await brokers('logs', last, '--since', '1h')).toMatch(/^\d{4}-.*Z /);
    const packed = await project.supportText();
    expect([packed.includes('@@secret'), packed.includes(login.password)]).toEqual([true, false]);
  });

  it('starts that host again with restart', async () => {
    expect(await brokers('restart', last)).toContain('restarted and healthy');
  });
}
