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
