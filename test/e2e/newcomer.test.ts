import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { must } from '../../scripts/command';
import { below, EmptyProject } from '../package/empty-project';
import { Login } from './contract/row';
import { ROWS } from './contract/rows';
import { Deployment } from './support/deployment';
import { FirstProject, succeeding, toolsOf } from './support/first-project';
import { Traffic } from './traffic/traffic';

const fromGit = new EmptyProject([]);

/** Lists each file of the installed package with its digest. */
function digestsIn(project: EmptyProject): readonly string[] {
  const folder = project.installed('cdktf-brokers');
  const digestOf = (path: string): string =>
    createHash('sha256')
      .update(readFileSync(join(folder, path)))
      .digest('hex');
  return below(folder)
    .map((path) => `${path} ${digestOf(path)}`)
    .sort();
}

beforeAll(() => fromGit.installFromGit());

afterAll(() => {
  fromGit.remove();
});

describe('the package from a tarball', () => {
  it('has the same bytes as from a git URL', async () => {
    const fromTarball = new EmptyProject([]);
    onTestFinished(() => {
      fromTarball.remove();
    });
    await fromTarball.install('.');
    expect(digestsIn(fromTarball)).toEqual(digestsIn(fromGit));
  });
});

describe.each(toolsOf('e2e-new-'))('%s in an empty folder, from a git URL', (kind, tool, told) => {
  const project = new FirstProject(fromGit, kind);
  const brokers = (...words: string[]): Promise<string> => succeeding(project.brokers(...words));
  const group = `e2e-new-${kind}`;
  const leftovers = new Deployment({ prefix: 'e2e-new' } as never);
  let login: Login;

  afterAll(() => leftovers.remove());

  it('is deployed as init writes it, and has an empty second diff', async () => {
    // Only the names change, so that the demo may run beside this.
    const printed = await project.init((program) =>
      program.replace(/'(messaging|front|\w+(?=', \{ platform))'/g, "'e2e-new-$1'"),
    );
    expect(printed).toContain(`connect ${kind} --user app`);
    await succeeding(project.cdktf('deploy', '--auto-approve'));
    expect(await succeeding(project.cdktf('diff'))).toContain('No changes.');
  });

  it('tells a client all that it needs, and loses nothing in a switch-over and a restart', async () => {
    login = await project.login(group);
    expect(login.endpoint).toMatch(/^127\.0\.0\.1:/);
    const traffic = await Traffic.start((await ROWS[kind]()).ROW.client(login));
    expect(await brokers('switch-over', group)).toContain('is now led by');
    expect(await brokers('restart', `${group}-2`)).toContain('is restarted, and serves');
    expect(await traffic.stop()).toMatchObject({ lost: [] });
  });

  it("runs the product's own tool", async () => {
    expect(await brokers('cli', group, '--', ...tool)).toContain(told);
  });

  it('loses nothing in a drill, and is as declared afterwards', async () => {
    expect(await brokers('drill', group, '--yes')).toMatch(/ [1-9]\d+ confirmed, 0 lost/);
    expect(await brokers('status')).toMatch(/3 of 3 serve\n.*memory \d+.*, disk \d+.*, may stop/);
  });

  it('refuses a drill while a host is down, and has its logs but no password for support', async () => {
    const containers = await must('docker', 'ps', '--quiet', `--filter=name=^${group}-3`);
    await must('docker', 'kill', ...containers.split('\n'));
    expect(await project.brokers('drill', group, '--yes')).toMatchObject({
      code: 1,
      output: expect.stringContaining('no copy to spare') as string,
    });
    expect(await brokers('logs', `${group}-3`, '--since', '1h')).toMatch(/^\d{4}-.*Z /);
    const packed = await project.supportText();
    expect([packed.includes('@@secret'), packed.includes(login.password)]).toEqual([true, false]);
  });

  it('starts that host again with restart', async () => {
    expect(await brokers('restart', `${group}-3`)).toContain('is restarted, and serves');
  });
});
