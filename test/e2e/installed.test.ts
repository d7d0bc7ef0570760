import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { engineImages } from '../../scripts/engine-images';
import { composingSnippet } from '../docs/repository';
import { EmptyProject } from '../package/empty-project';
import { Deployment } from './support/deployment';

const PREFIX = 'e2e-installed';
const SUBNET = '172.30.27.0/24';
const deployment = new Deployment({ prefix: PREFIX, subnet: SUBNET });
const project = new EmptyProject();

/** The README's application with one broker, the images of this engine, and names and addresses of its own. */
function application(): string {
  const { rabbitmq, proxy } = engineImages();
  const changes = {
    "'messaging'": "'local'",
    "'orders'": `'${PREFIX}-orders'`,
    "'front'": `'${PREFIX}-front'`,
    'hosts: 3': 'hosts: 1',
    "subnet: '172.29.1.0/24'": `subnet: '${SUBNET}', networkName: '${PREFIX}-network'`,
    "rabbitmq: 'rabbitmq:4.3.5'": `rabbitmq: '${rabbitmq}'`,
    "proxy: 'cdktf-brokers/proxy:3.2'": `proxy: '${proxy}'`,
  };
  return Object.entries(changes).reduce((text, [shown, own]) => {
    if (!text.includes(shown)) throw new Error(`the README does not show ${shown}`);
    return text.replace(shown, own);
  }, composingSnippet());
}

afterAll(async () => {
  await deployment.remove();
  project.remove();
});

// The same from a tarball: test/package/package.test.ts.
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

  it("deploys the README's application, which tells its address and the password", async () => {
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
