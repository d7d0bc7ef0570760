import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Resources } from '../docker/fixture';
import { composingSnippet } from '../docs/repository';
import { below, EmptyProject } from '../package/empty-project';

describe('a project with cdktn, the successor of cdktf, in its place', () => {
  const successor = new EmptyProject(['cdktf@npm:cdktn@^0.24.0']);

  beforeAll(() => successor.install('.'));

  afterAll(() => {
    successor.remove();
  });

  it('has one copy of that and none of cdktf', () => {
    const modules = successor.installed('');
    const engines = below(modules).filter((path) => /(?:^|\/)cdkt[fn]\/package\.json$/.test(path));
    expect(engines).toEqual(['cdktf/package.json']);
    expect(JSON.parse(readFileSync(join(modules, 'cdktf/package.json'), 'utf8'))).toMatchObject({
      name: 'cdktn',
    });
  });

  it('compiles and synthesises for Docker and for Alibaba Cloud', async () => {
    writeFileSync(join(successor.directory, 'app.cts'), composingSnippet());
    writeFileSync(join(successor.directory, 'cloud.cts'), composingSnippet('docs/alicloud.md'));
    const options = { module: 'node16', outDir: 'compiled' };
    await successor.compile(options, ['app.cts', 'cloud.cts'], 'tsconfig.json');
    for (const [script, type] of [
      ['app.cjs', 'docker_network'],
      ['cloud.cjs', 'alicloud_instance'],
    ] as const) {
      const stack = await successor.synthesise(script, 'messaging');
      const { resource } = JSON.parse(readFileSync(join(stack, 'cdk.tf.json'), 'utf8')) as {
        resource: Resources;
      };
      expect(Object.keys(resource)).toContain(type);
    }
  });
});

/** Has a provider and a resource as `cdktn get` generates them, on the classes of cdktn. */
const CDKTN_PROGRAM = `import { App, TerraformProvider, TerraformResource, TerraformStack } from 'cdktn';
import * as brokers from 'cdktf-brokers';
import * as alicloud from 'cdktf-brokers/alicloud';

class Provider extends TerraformProvider {
  constructor(scope: TerraformStack, type: string, private readonly values = {}) {
    super(scope, type, { terraformResourceType: type, terraformGeneratorMetadata: { providerName: type } });
  }
  protected synthesizeAttributes() { return this.values; }
}
const app = new App();
const stack = new TerraformStack(app, 'shop');
new Provider(stack, 'docker');
new brokers.DockerPlatform(stack, 'engine', { subnet: '172.29.0.0/24' });
alicloud.useProvider(stack, new Provider(stack, 'alicloud', { region: 'cn-hangzhou', profile: 'of-the-team' }));
new TerraformResource(stack, 'own', { terraformResourceType: 'alicloud_oss_bucket' });
const zones = ['cn-hangzhou-h', 'cn-hangzhou-i', 'cn-hangzhou-j'];
const platform = new alicloud.EcsPlatform(stack, 'ecs', {
  network: new alicloud.Network(stack, 'network', { cidr: '10.0.0.0/16', zones }),
  machineImage: alicloud.MachineImage.of('debian_13_x64_20G_alibase_20260815.vhd', 'debian-13'),
  machines: { zookeeper: { instanceType: 'ecs.g8i.large' } },
});
new brokers.ZooKeeperEnsemble(stack, 'locks', { platform });
app.synth();
`;

describe('a program that imports from cdktn', () => {
  async function synthesise(peers: readonly string[], options: object = {}): Promise<string> {
    const project = new EmptyProject(['cdktn@0.24.0', ...peers]);
    onTestFinished(() => {
      project.remove();
    });
    await project.install('.');
    writeFileSync(join(project.directory, 'app.cts'), CDKTN_PROGRAM);
    await project.compile({ module: 'node16', outDir: 'compiled', ...options }, ['app.cts'], 'tsconfig.json');
    return readFileSync(join(await project.synthesise('app.cjs', 'shop'), 'cdk.tf.json'), 'utf8');
  }

  it('is told to add the alias if cdktf is installed too', async () => {
    await expect(synthesise([], { noCheck: true })).rejects.toThrow('add "cdktf": "npm:cdktn@0.24.0"');
  });

  it('shares its providers with the library and the agents, with that alias', async () => {
    const text = await synthesise(['cdktf@npm:cdktn@0.24.0']);
    expect(text).toMatch(/"BROKERS_INPUT": .*of-the-team/);
    expect(JSON.parse(text)).toMatchObject({
      provider: { docker: [{}] },
      resource: { alicloud_oss_bucket: { own: { provider: 'alicloud' } } },
    });
  });
});
