import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { must } from '../../scripts/command';
import { below, EmptyProject } from '../../test/package/empty-project';
import { Deployment } from '../../test/e2e/support/deployment';
import { FirstProject, succeeding } from '../../test/e2e/support/first-project';
import { nightCommands } from '../support/night-commands';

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

describe('Valkey in an empty folder, from a git URL', () => {
  const kind = 'valkey';
  const text = `$(id) "a" 'b'; c`;
  const project = new FirstProject(fromGit, kind);
  const group = `e2e-new-${kind}`;
  const leftovers = new Deployment({ prefix: 'e2e-new' } as never);

  afterAll(() => leftovers.remove());

  it('is deployed as init writes it, and has an empty second diff', async () => {
    // Only the names change, so that the demo can run at the same time as this test.
    const printed = await project.init((program) =>
      program.replace(/'(messaging|front|\w+(?=', \{ platform))'/g, "'e2e-new-$1'"),
    );
    expect(printed).toContain(`connect ${kind} --user app`);
    await succeeding(project.cdktf('deploy', '--auto-approve'));
    expect(await succeeding(project.cdktf('diff'))).toContain('No changes.');
  });

  nightCommands({
    project,
    group,
    tool: [kind, ['valkey-cli', 'echo', text], text],
    endpoint: /^127\.0\.0\.1:/,
    stop: async (host) => {
      const containers = await must('docker', 'ps', '--quiet', `--filter=name=^${host}`);
      await must('docker', 'kill', ...containers.split('\n'));
    },
  });
});
