import { execFile, execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';

import { renderGrafanaOverview } from '../../lib/monitoring/export/grafana-dashboard';
import { agentRequests, agentServices } from '../docker/agent-view';
import { Resources } from '../docker/fixture';
import { composingSnippet, linksOf, ROOT } from '../docs/repository';
import { below, EmptyProject, PEERS } from './empty-project';

const execute = promisify(execFile);
/** The files of the package besides the code in `dist`, `docs`, `images` and `examples`. */
const TOP_FILES = [
  'CHANGELOG.md',
  'CONTRIBUTING.md',
  'LICENSE',
  'NOTICE',
  'README.md',
  'README.zh-CN.md',
  'dist/LICENSES.txt',
  'environment.schema.json',
  'package.json',
];
/** The examples that use this package. The others are clients, which need libraries of their own. */
const EXAMPLE_STACKS = below(join(ROOT, 'examples')).filter(
  (path) =>
    /\.m?ts$/.test(path) &&
    readFileSync(join(ROOT, 'examples', path), 'utf8').includes("from 'cdktf-brokers"),
);

const project = new EmptyProject();
const installed = project.installed('cdktf-brokers');

beforeAll(() => project.install('.'));

afterAll(() => {
  project.remove();
});

/** Returns the source path of a compiled file. */
function sourceOf(path: string): string {
  return path.replace(/(?:\.d\.ts|\.js)$/, '.ts');
}

describe('the packed files', () => {
  it('are the library, the images, the examples and the manual, and nothing else', () => {
    const others = below(installed).filter(
      (path) => !/^(?:dist\/(?:lib|bundled|node_modules)|docs|images|examples)\//.test(path),
    );
    expect(others.sort()).toEqual(TOP_FILES);
  });

  it('are compiled from sources that exist, and hold no sources, maps or build information', () => {
    const library = below(join(installed, 'dist', 'lib')).filter(
      (path) => !path.endsWith('agent/package.json'),
    );
    expect(library.filter((path) => !/\.(?:js|d\.ts|sh|pl|py|erl|script|java|css|mjs)$/.test(path))).toEqual(
      [],
    );
    const made = library.filter((path) => !existsSync(join(ROOT, 'lib', sourceOf(path))));
    expect(made).toEqual([]);
    const scripts = library.filter((path) => path.endsWith('.js'));
    expect(scripts.length).toBeGreaterThan(50);
    for (const path of scripts) {
      expect(readFileSync(join(installed, 'dist', 'lib', path), 'utf8')).not.toContain('sourceMappingURL');
    }
  });

  it('are complete: every module with its types, and every node script unchanged', () => {
    const library = below(join(installed, 'dist', 'lib'));
    for (const path of below(join(ROOT, 'lib'))) {
      if (path.endsWith('.ts')) {
        expect(library).toContain(path.replace(/\.ts$/, '.js'));
        expect(library).toContain(path.replace(/\.ts$/, '.d.ts'));
      } else {
        const packed = readFileSync(join(installed, 'dist', 'lib', path), 'utf8');
        expect(packed).toBe(readFileSync(join(ROOT, 'lib', path), 'utf8'));
      }
    }
  });

  // Agents are the exception: each agent's folder, with all its dependencies, is copied next to a synthesised
  // stack.
  it('have every module once', () => {
    // An agent is a program of its own, which runs beside the synthesised stack.
    const code = below(join(installed, 'dist', 'lib'))
      .filter(
        (path) => path.endsWith('.js') && !/^(?:alicloud|docker|rabbitmq|runner|ssh)\/agent\//.test(path),
      )
      .map((path) => readFileSync(join(installed, 'dist', 'lib', path), 'utf8'));
    expect(code.filter((text) => /class ValidationError |ValidationError = class /.test(text))).toHaveLength(
      1,
    );
  });

  it('have every page and image that a packed page links to', () => {
    const files = below(installed);
    const linked = files
      .filter((path) => path.endsWith('.md'))
      .flatMap((path) =>
        linksOf({ path, text: readFileSync(join(installed, path), 'utf8') })
          .filter((target) => !target.startsWith('#'))
          .map((target) => join(dirname(path), target.replace(/#.*/, ''))),
      );
    expect(linked).toEqual(expect.arrayContaining(['docs/rabbitmq.md', 'docs/pictures/local.svg']));
    expect(linked.filter((path) => !files.includes(path))).toEqual([]);
  });

  it('have the examples as people copy them', () => {
    const examples = below(join(ROOT, 'examples'));
    expect(below(join(installed, 'examples')).sort()).toEqual(examples.sort());
    for (const path of examples) {
      const packed = readFileSync(join(installed, 'examples', path), 'utf8');
      expect(packed).toBe(readFileSync(join(ROOT, 'examples', path), 'utf8'));
    }
  });

  it('bring the bindings of Alibaba Cloud, and no copy of the peers', () => {
    const brought = below(join(installed, 'dist', 'node_modules'));
    expect(brought.filter((path) => !path.startsWith('@cdktf/provider-alicloud/'))).toEqual([]);
    expect(brought).toContain('@cdktf/provider-alicloud/lib/instance/index.d.ts');
    for (const name of PEERS) expect(project.has(name)).toBe(true);
  });
});

describe('the bundled libraries', () => {
  it.each(['@grafana/grafana-foundation-sdk', 'tar-stream'])(
    '%s is not installed, and has its licence',
    (name) => {
      expect(project.has(name)).toBe(false);
      expect(readFileSync(join(installed, 'dist/LICENSES.txt'), 'utf8')).toContain(`\n== ${name} `);
    },
  );

  it('render the dashboard of the sources, and write an archive that tar reads', () => {
    const archive = join(project.directory, 'bundled.tar');
    const program = `require('./images/tar-file').writeTar(process.argv[1], [{ name: 'a', content: 'packed' }]);
      process.stdout.write(require('./monitoring/export/grafana-dashboard').renderGrafanaOverview('prod', ['mq']));`;
    const dashboard = execFileSync(process.execPath, ['--eval', program, archive], {
      cwd: join(installed, 'dist/lib'),
      env: {},
      encoding: 'utf8',
    });
    expect(dashboard).toBe(renderGrafanaOverview('prod', ['mq']));
    expect(execFileSync('tar', ['-xOf', archive, 'a'], { encoding: 'utf8' })).toBe('packed');
  });
});

describe('an application in another project', () => {
  beforeAll(async () => {
    writeFileSync(join(project.directory, 'app.cts'), composingSnippet());
    writeFileSync(join(project.directory, 'app.mts'), composingSnippet());
    writeFileSync(join(project.directory, 'cloud.cts'), composingSnippet('docs/alicloud.md'));
    await project.compile(
      { module: 'node16', outDir: 'compiled' },
      ['app.cts', 'app.mts', 'cloud.cts'],
      'tsconfig.node16.json',
    );
  });

  it('gets classes from the main entry that extend those of the entry extend', () => {
    const program = `import { KafkaCluster } from 'cdktf-brokers';
      import { ServerGroup } from 'cdktf-brokers/extend';
      console.log(KafkaCluster.prototype instanceof ServerGroup);`;
    const output = execFileSync(process.execPath, ['--input-type=module', '--eval', program], {
      cwd: project.directory,
      encoding: 'utf8',
    });
    expect(output).toBe('true\n');
  });

  it('compiles the stacks that people copy, which must not use an internal member', async () => {
    const files = ['stacks/prod.ts', ...EXAMPLE_STACKS.map((path) => `examples/${path}`)];
    for (const path of ['stacks/prod.ts', 'examples'])
      cpSync(join(ROOT, path), join(project.directory, path), { recursive: true });
    const options = {
      module: 'node16',
      noEmit: true,
      allowImportingTsExtensions: true,
      types: ['node'],
      typeRoots: [join(ROOT, 'node_modules', '@types')],
    };
    await expect(project.compile(options, files, 'tsconfig.copied.json')).resolves.toBeUndefined();
  });

  it('compiles for a bundler as well', async () => {
    const options = { module: 'esnext', moduleResolution: 'bundler', noEmit: true };
    await expect(project.compile(options, ['app.mts'], 'tsconfig.json')).resolves.toBeUndefined();
  });

  it.each(['app.cjs', 'app.mjs'])('synthesises as %s', async (script) => {
    const stack = await project.synthesise(script, 'messaging');
    const { resource } = JSON.parse(readFileSync(join(stack, 'cdk.tf.json'), 'utf8')) as {
      resource: Resources;
    };
    const services = agentServices(resource, stack);
    expect(services.map(({ host }) => host.name).sort()).toEqual([
      'front-1',
      'front-2',
      'rabbitmq-1',
      'rabbitmq-2',
      'rabbitmq-3',
    ]);
    expect(Object.keys(resource['docker_network'] ?? {})).toHaveLength(1);
    for (const { scriptTexts } of services) {
      expect(scriptTexts['install-files']).toMatch(/^#!\/bin\/sh\n/);
    }
    expect(agentRequests(resource, stack).map(({ unpack }) => unpack.split('\n')[0])).toEqual([
      '#!/bin/sh',
      '#!/bin/sh',
    ]);
  });

  it('synthesises machines of Alibaba Cloud', async () => {
    const stack = await project.synthesise('cloud.cjs', 'messaging');
    const { resource } = JSON.parse(readFileSync(join(stack, 'cdk.tf.json'), 'utf8')) as {
      resource: Resources;
    };
    expect(Object.keys(resource['alicloud_instance'] ?? {})).toHaveLength(3);
  });

  it('has an agent beside the stack that runs without any package', async () => {
    const stack = await project.synthesise('app.cjs', 'messaging');
    const agent = below(stack).find((path) => path.endsWith('/main.js') && !path.includes('brokers-runner'));
    const alone = join(project.directory, 'alone');
    mkdirSync(alone);
    await expect(
      execute(process.execPath, [join(stack, agent ?? ''), 'roll-out'], { cwd: alone, env: {} }),
    ).rejects.toMatchObject({
      code: 1,
      stderr: 'BROKERS_INPUT has no "request". The agent must be started by Terraform.\n',
    });
  });
});
