import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { readDigests } from '../../lib/images/digests';
import { ImageBuilder } from '../../lib/images/image-builder';
import { Mirrors, mirrorsOf, withVariables } from '../../lib/images/mirrors';
import { buildSpecFor, RECIPES_FOLDER } from '../../lib/images/recipes';
import { CommandResult } from '../../lib/rollout/agent/engine/engine';
import { listPinnedTags } from '../e2e/official-images/pinned-tags';
import { RecordingEngine } from './recording-engine';

const DIGESTS = readDigests(RECIPES_FOLDER);
const RABBITMQ = buildSpecFor('test', { kind: 'rabbitmq', version: '4.3' });
const KAFKA = buildSpecFor('test', { kind: 'kafka', version: '4.3' });
const MONITORING = buildSpecFor('test', { kind: 'monitoring', version: '1.151' });

async function changesFor(
  order: typeof KAFKA,
  engine: RecordingEngine,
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
    expect(await changesFor(KAFKA, new RecordingEngine({ [KAFKA.name]: 'debian' }))).toEqual([]);
  });

  it('is the official one, for the requested architecture', async () => {
    expect(await changesFor(RABBITMQ, new RecordingEngine(), {}, 'arm64')).toEqual([
      `pull --quiet --platform=linux/arm64 rabbitmq@${DIGESTS['rabbitmq:4.3.8']}`,
      `tag rabbitmq@${DIGESTS['rabbitmq:4.3.8']} rabbitmq:4.3.8`,
      `tag rabbitmq:4.3.8 ${RABBITMQ.name}-arm64-official`,
    ]);
  });

  it('uses three mirrors with the single value china', async () => {
    const { registry, debian, maven } = mirrorsOf('test', 'china');
    const [pull, , build] = await changesFor(KAFKA, new RecordingEngine(), mirrorsOf('test', 'china'));
    expect(pull).toContain(` ${registry}/library/debian@${DIGESTS['debian:trixie-slim']}`);
    for (const value of [`DEBIAN_MIRROR=${debian}`, `MAVEN_MIRROR=${maven}`, 'JARS=jars-4.3.sha256'])
      expect(build).toContain(value);
  });

  it('takes official programs from a mirror under their own names', async () => {
    const changes = await changesFor(MONITORING, new RecordingEngine(), { registry: 'hub.example.com' });
    for (const value of [
      'BASE=hub.example.com/library/debian:trixie-slim',
      'VICTORIA_METRICS=hub.example.com/victoriametrics/victoria-metrics:v1.159.0',
      'VMALERT=hub.example.com/victoriametrics/vmalert:v1.159.0',
      'ALERTMANAGER=hub.example.com/prom/alertmanager:v0.35.1',
    ])
      expect(changes.at(-1)).toContain(` --build-arg=${value} `);
  });

  it('compiles the same release where no registry answers, after trying one image', async () => {
    vi.useFakeTimers().setTimerTickMode('nextTimerAsync');
    onTestFinished(() => void vi.useRealTimers());
    const base = `cdktf-brokers/debian:${MONITORING.debian}`;
    const engine = new RecordingEngine({ [base]: 'debian' }, () => 'no such host');
    const [, , , build] = await changesFor(MONITORING, engine, { go: 'https://go.example.com' });
    expect(build).toContain(`BASE=${base} --build-arg=GO_MIRROR=https://go.example.com /`);
    const dockerfile = readFileSync(join(RECIPES_FOLDER, 'monitoring/Dockerfile'), 'utf8');
    expect(dockerfile).toContain(`@${MONITORING.programs?.['VICTORIA_METRICS']?.split(':').at(-1)} `);
  });

  it('is rejected for a series without a recipe', () => {
    expect(() => buildSpecFor('test', { kind: 'valkey', version: '7.2' })).toThrow(
      'valkey 7.2: use 9.1, 8.1, or name one in images',
    );
  });

  it('is the release in registry.json, which the stacks of earlier releases read', () => {
    const { rabbitmq, haproxy } = JSON.parse(
      readFileSync(join(RECIPES_FOLDER, 'registry.json'), 'utf8'),
    ) as Record<string, string>;
    expect([RABBITMQ.official, buildSpecFor('test', { kind: 'proxy', version: '3.2' }).base]).toEqual([
      rabbitmq,
      haproxy,
    ]);
  });
});

describe('the list of digests', () => {
  it('has an entry for each pinned tag, and no other', () => {
    expect(Object.keys(DIGESTS)).toEqual(listPinnedTags());
    for (const digest of Object.values(DIGESTS))
      expect(String(digest)).toMatch(/^(?:sha256:[\da-f]{64}|null)$/);
  });

  it('is not needed for a tag that the engine has', async () => {
    const engine = new RecordingEngine({ 'rabbitmq:4.3.8': 'official' }, () => 'no such host');
    expect(await changesFor(RABBITMQ, engine)).toEqual([`tag rabbitmq:4.3.8 ${RABBITMQ.name}-official`]);
  });

  it.each([
    ['4.3.2', {}],
    ['4.3.8', { imageUpdates: '2027-01' }],
  ])('does not apply to the release %s with %j', async (release, options) => {
    const spec = buildSpecFor('test', { kind: 'rabbitmq', version: '4.3', release }, options);
    const [pull] = await changesFor(spec, new RecordingEngine());
    expect(pull).toBe(`pull --quiet --platform=linux/amd64 rabbitmq:${release}`);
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

describe('several images at once', () => {
  const PROXY = buildSpecFor('test', { kind: 'proxy', version: '3.2' });
  const ZOOKEEPER = buildSpecFor('test', { kind: 'zookeeper', version: '3.9' });

  /** Records how many builds overlap. A build ends only when nothing else is left to do. */
  class SlowEngine extends RecordingEngine {
    public maxRunning = 0;
    private running = 0;

    public override async run(args: readonly string[]): Promise<CommandResult> {
      if (args[0] !== 'build') return super.run(args);
      this.maxRunning = Math.max(this.maxRunning, ++this.running);
      await new Promise((resolve) => setImmediate(resolve));
      this.running--;
      return super.run(args);
    }
  }

  it.each([
    ['overlap', [KAFKA, PROXY], undefined, { builds: 2, pulls: 2, maxRunning: 2 }],
    ['share the base and the JRE', [KAFKA, ZOOKEEPER], undefined, { builds: 2, pulls: 1, maxRunning: 1 }],
    ['do not build an image twice', [KAFKA, KAFKA], undefined, { builds: 1, pulls: 1, maxRunning: 1 }],
    ['wait for another architecture', [KAFKA, PROXY], 'arm64', { builds: 2, pulls: 2, maxRunning: 1 }],
  ])('%s', async (_, specs, architecture, expected) => {
    const engine = new SlowEngine();
    const builder = new ImageBuilder(engine, {
      recipes: RECIPES_FOLDER,
      mirrors: {},
      print: () => undefined,
    });
    const names = await Promise.all(specs.map((spec) => builder.provide(spec, architecture)));
    const count = (verb: string): number => engine.verbs.filter((each) => each === verb).length;
    expect({ builds: count('build'), pulls: count('pull'), maxRunning: engine.maxRunning }).toEqual(expected);
    expect(Object.keys(engine.images)).toEqual(expect.arrayContaining(names));
  });
});
