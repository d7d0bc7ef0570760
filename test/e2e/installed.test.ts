import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { composingSnippet, readmeProgramIn } from '../docs/repository';
import { EmptyProject } from '../package/empty-project';
import { Deployment } from './support/deployment';

const PREFIX = 'e2e-installed';
const SUBNET = '172.30.27.0/24';
const deployment = new Deployment({ prefix: PREFIX, subnet: SUBNET });
const project = new EmptyProject();

/** The README's application, with one broker and with names and addresses that are unique to this test. */
function application(): string {
  return readmeProgramIn(SUBNET)
    .replace("'rabbitmq'", `'${PREFIX}-orders'`)
    .replace("'front'", `'${PREFIX}-front'`)
    .replace('hosts: 3', 'hosts: 1')
    .replace('{ subnet', `{ networkName: '${PREFIX}-network', subnet`);
}

afterAll(async () => {
  await deployment.remove();
  project.remove();
});

// test/package/package.test.ts tests installing from a tarball.
describe('a project that installs the package from a git URL', () => {
  beforeAll(async () => {
    await project.installFromGit();
    writeFileSync(join(project.directory, 'docker.cts'), application());
    writeFileSync(join(project.directory, 'cloud.cts'), composingSnippet('docs/alicloud.md'));
    await project.compile(
      { module: 'node16', outDir: 'compiled' },
      ['docker.cts', 'cloud.cts'],
      'tsconfig.json',
    );
  });

  it("deploys the README's application, which outputs its address and the password", async () => {
    deployment.use(join(project.directory, 'compiled', 'docker.cjs'));
    await deployment.mustApply();
    expect(await deployment.outputs()).toEqual({
      address: '172.30.27.20:5672',
      password: expect.stringMatching(/^[0-9a-f]{64}$/) as string,
    });
  });

  it('synthesises machines of Alibaba Cloud', async () => {
    const stack = await project.synthesise('cloud.cjs', 'messaging');
    expect(existsSync(join(stack, 'cdk.tf.json'))).toBe(true);
  });
});
