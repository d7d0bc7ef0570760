import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Mirrors, mirrorsOf, withVariables } from '../../lib/images/mirrors';
import { buildSpecFor, RECIPES_FOLDER } from '../../lib/images/recipes';
import { ImageBuilder } from '../../lib/images/image-builder';
import { CommandResult, Engine } from '../../lib/rollout/agent/engine';

/** An engine for amd64 that records each change. */
class NotingEngine extends Engine {
  public readonly changes: string[] = [];

  public constructor(
    private readonly images: string[],
    private readonly pulls: boolean,
  ) {
    super();
  }

  public override run(args: readonly string[]): Promise<CommandResult> {
    const [verb = ''] = args;
    const knows = verb === 'version' || this.images.includes(args.at(-1) ?? '');
    if (['pull', 'tag', 'build'].includes(verb)) this.changes.push(args.join(' '));
    return Promise.resolve({
      code: verb === 'pull' && !this.pulls ? 1 : 0,
      stdout: knows ? 'amd64' : '',
      stderr: '',
    });
  }
}

const RABBITMQ = buildSpecFor('test', { kind: 'rabbitmq', version: '4.3' });
const KAFKA = buildSpecFor('test', { kind: 'kafka', version: '4.3' });
const MONITORING = buildSpecFor('test', { kind: 'monitoring', version: '1.151' });

async function changesFor(
  order: typeof KAFKA,
  engine: NotingEngine,
  mirrors: Mirrors = {},
  architecture?: string,
): Promise<string[]> {
  await new ImageBuilder(engine, { recipes: RECIPES_FOLDER, mirrors, print: () => undefined }).provide(
    order,
    architecture,
  );
  return engine.changes;
}

describe('an image of the package', () => {
  it('is not rebuilt if the engine has it from the same recipe', async () => {
    expect(await changesFor(KAFKA, new NotingEngine([KAFKA.name], true))).toEqual([]);
  });

  it('is the official one, for the requested architecture', async () => {
    expect(await changesFor(RABBITMQ, new NotingEngine([], true), {}, 'arm64')).toEqual([
      'pull --quiet --platform=linux/arm64 rabbitmq:4.3.5',
      `tag rabbitmq:4.3.5 ${RABBITMQ.name}-arm64`,
    ]);
  });

  it('is built on Debian where no registry answers', async () => {
    const [, build] = await changesFor(RABBITMQ, new NotingEngine(['cdktf-brokers/debian:forky'], false));
    expect(build).toContain(`--tag=${RABBITMQ.name} --build-arg=BASE=cdktf-brokers/debian:forky `);
  });

  it('uses three mirrors with the single value china', async () => {
    const { registry, debian, maven } = mirrorsOf('test', 'china');
    const [pull, build] = await changesFor(KAFKA, new NotingEngine([], true), mirrorsOf('test', 'china'));
    expect(pull).toContain(` ${registry}/library/debian:trixie-slim`);
    for (const value of [`DEBIAN_MIRROR=${debian}`, `MAVEN_MIRROR=${maven}`, 'JARS=jars-4.3.sha256'])
      expect(build).toContain(value);
  });

  it('takes official programs from a mirror under their own names', async () => {
    const changes = await changesFor(MONITORING, new NotingEngine([], true), { registry: 'hub.example.com' });
    for (const value of [
      'BASE=hub.example.com/library/debian:forky-slim',
      'VICTORIA_METRICS=hub.example.com/victoriametrics/victoria-metrics:v1.151.0',
      'VMALERT=hub.example.com/victoriametrics/vmalert:v1.151.0',
      'ALERTMANAGER=hub.example.com/prom/alertmanager:v0.33.1',
    ])
      expect(changes.at(-1)).toContain(` --build-arg=${value} `);
  });

  it('compiles the same release where no registry answers, after one try', async () => {
    const engine = new NotingEngine(['cdktf-brokers/debian:forky'], false);
    const [pull = '', build] = await changesFor(MONITORING, engine, { go: 'https://go.example.com' });
    expect(build).toContain('BASE=cdktf-brokers/debian:forky --build-arg=GO_MIRROR=https://go.example.com /');
    const dockerfile = readFileSync(join(RECIPES_FOLDER, 'monitoring/Dockerfile'), 'utf8');
    expect(dockerfile).toContain(` version=${pull.split(':').at(-1)} `);
  });

  it('is rejected for a series without a recipe', () => {
    expect(() => buildSpecFor('test', { kind: 'valkey', version: '7.2' })).toThrow(
      'valkey 7.2: use 8.1, 9.1, or name one in images',
    );
  });

  it('is the release that the checkout pulls', () => {
    const { rabbitmq, haproxy } = JSON.parse(
      readFileSync(join(RECIPES_FOLDER, 'registry.json'), 'utf8'),
    ) as Record<string, string>;
    expect([RABBITMQ.official, buildSpecFor('test', { kind: 'proxy', version: '3.2' }).base]).toEqual([
      rabbitmq,
      haproxy,
    ]);
  });
});

describe('mirrors', () => {
  it('in environment variables override those in the code', () => {
    const variables = { BROKERS_MAVEN_MIRROR: 'https://example.com/maven/', BROKERS_MIRRORS: '' };
    expect(withVariables({ registry: 'example.com', maven: 'http://other' }, variables)).toEqual({
      registry: 'example.com',
      maven: 'https://example.com/maven',
    });
  });

  it.each([
    'China',
    { npm: 'https://example.com' },
    { debian: 'http://a#b' },
    { maven: 'https://me:secret@a/b' },
  ])('reject %j without repeating credentials', (choice) => {
    expect(() => mirrorsOf('test', choice)).toThrow(/^test: mirrors(?!.*secret)/);
  });
});
