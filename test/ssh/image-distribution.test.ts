import { createHash } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildSpecFor } from '../../lib/images/recipes';
import { writeTar } from '../../lib/images/tar-file';
import { DeclaredPoolGroup } from '../../lib/machine/agent/pool/request';
import { AgentError } from '../../lib/rollout/agent/agent-error';
import { ImageDistribution } from '../../lib/ssh/agent/image-distribution';
import { StoredImage } from '../../lib/ssh/agent/image-inventory';
import { decideRetention } from '../../lib/ssh/agent/image-retention';
import { ImageServer } from '../../lib/ssh/agent/image-server';

const order = buildSpecFor('test', { kind: 'rabbitmq', version: '4.3' }, { imageSource: 'official' });
const IMAGE = { name: order.name, order, keepsSource: true, pulls: true, mirrors: {} } as const;
const folder = mkdtempSync(join(tmpdir(), 'image-distribution-'));
const digest = (text: string): string => createHash('sha256').update(text).digest('hex');
const listLayers = (build: string): string[] => [`sha256:${digest(`<${build}>`)}`];

/** Names the build in each place. The one named `official` has that source, and all others are Debian's. */
interface ServerSpec extends Partial<Record<StoredImage['place'], string>> {
  /** The build in the archive of the unit's image, if that has another name. */
  readonly old?: string;
  readonly fault?: 'down' | 'damaged';
  readonly architecture?: string;
  readonly shared?: readonly string[];
}

const runs = (build: string, more: ServerSpec = {}): ServerSpec => ({
  container: build,
  tag: build,
  ...more,
});

function writeBuild(path: string, build: string, isDamaged = false): Promise<void> {
  const config = JSON.stringify({ rootfs: { diff_ids: listLayers(build) } });
  const image = { Config: `${digest(config)}.json`, RepoTags: [IMAGE.name], Layers: ['layer.tar'] };
  return writeTar(path, [
    { name: 'layer.tar', content: `<${isDamaged ? 'damaged' : build}>` },
    { name: image.Config, content: config },
    { name: 'manifest.json', content: JSON.stringify([image]) },
  ]);
}

function createServer(login: string, spec: ServerSpec, events: string[]): ImageServer {
  const { architecture = 'amd64', shared = [], old, fault } = spec;
  const store = (name: string, place: StoredImage['place'], reference?: string): StoredImage[] =>
    reference
      ? [{ name, place, reference, architecture, layers: JSON.stringify(listLayers(reference)) }]
      : [];
  const places = ['container', 'tag', 'archive'] as const;
  return {
    login,
    address: login,
    architecture,
    shared,
    images: [
      ...places.flatMap((place) => store(IMAGE.name, place, spec[place])),
      ...store('old', 'archive', old),
    ],
    installed: new Map((old ?? spec.container) ? [[login, old ? 'old' : IMAGE.name]] : []),
    readSource: ({ reference }) => Promise.resolve(reference === 'official' ? 'official' : 'debian'),
    tag: ({ reference }) => Promise.resolve(void events.push(`${login} tags ${reference}`)),
    download: ({ reference }, path) => {
      events.push(`from ${login}`);
      return fault === 'down'
        ? Promise.reject(new AgentError('down'))
        : writeBuild(path, reference, fault === 'damaged');
    },
    load: ({ path }) =>
      Promise.resolve(void events.push(`${login} gets ${/<(\w+)>/.exec(readFileSync(path, 'utf8'))?.[1]}`)),
  };
}

/** Resolves to what has happened. The servers are named 1, 2 and so on, and the laptop's build `local`. */
async function distribute(...clusters: readonly (readonly ServerSpec[])[]): Promise<string> {
  const events: string[] = [];
  let count = 0;
  const members = clusters.map((specs) => specs.map((spec) => createServer(String(++count), spec, events)));
  const groups = members.map((servers) => ({
    hosts: servers.map(({ address }) => ({ address, services: [{ container: address, image: IMAGE }] })),
  })) as unknown as DeclaredPoolGroup[];
  const reservePath = (): string => join(folder, `${++count}.tar`);
  const of = async () => {
    const path = reservePath();
    events.push('from the laptop');
    await writeBuild(path, 'local');
    return { path, names: { [IMAGE.name]: IMAGE.name } };
  };
  const servers = members.flat();
  const distribution = new ImageDistribution({
    groups,
    servers,
    archives: { of, reservePath },
    print: () => undefined,
  });
  for (const server of servers)
    if ((await distribution.provide(server, [IMAGE])).length > 0) events.push(`${server.login} differs`);
  return events.join(', ');
}

afterAll(() => {
  rmSync(folder, { recursive: true });
});

describe('the image that a server gets', () => {
  it.each<[string, ServerSpec[], string]>([
    ['no server has it', [{}], 'from the laptop, 1 gets local'],
    ['all have it', [runs('a'), { tag: 'a' }], ''],
    ['two are new', [{}, runs('a'), {}], 'from 2, 1 gets a, 3 gets a'],
    ['the first peer goes down', [runs('a', { fault: 'down' }), runs('a'), {}], 'from 1, from 2, 3 gets a'],
    [
      'an archive is damaged',
      [{ archive: 'a', fault: 'damaged' }, { archive: 'a' }],
      'from 1, from 2, 1 gets a, 2 gets a',
    ],
    [
      'all archives are damaged',
      [{ archive: 'a', fault: 'damaged' }],
      'from 1, from the laptop, 1 gets local',
    ],
    ['peers disagree', [runs('b'), runs('a'), runs('a'), {}], '1 differs, from 2, 4 gets a'],
    ['new servers have another build', [{ tag: 'b' }, { tag: 'b' }, runs('a')], 'from 3, 1 gets a, 2 gets a'],
    ['a neighbour uses another build', [runs('a'), { tag: 'b', shared: [IMAGE.name] }], '2 differs'],
    ['its tag has moved', [runs('a', { tag: 'b' })], '1 tags a'],
    [
      'the peer has another CPU',
      [runs('official'), { architecture: 'arm64' }],
      'from the laptop, 2 gets local',
    ],
    ['its name changes', [{ old: 'official' }], 'from the laptop, 1 gets local'],
    [
      'only the laptop can provide the same build',
      [runs('local', { fault: 'down' }), {}],
      'from 1, from the laptop, 2 gets local',
    ],
  ])('when %s', async (_, servers, events) => {
    expect(await distribute(servers)).toBe(events);
  });

  it('is that of its own cluster', async () => {
    expect(await distribute([runs('b'), runs('b')], [runs('a'), {}])).toBe('from 3, 4 gets a');
  });

  it.each<[ServerSpec[], string]>([
    [[runs('a', { fault: 'down' }), {}], 'it has another build under that name'],
    [[runs('official'), { old: 'a' }], "add the line imageSource: 'debian'"],
  ])('is rejected for %j', async (servers, message) => {
    await expect(distribute(servers)).rejects.toThrow(message);
  });
});

describe('the images that a server keeps', () => {
  it.each([
    ['an update', 'c', ['c', 'b']],
    ['any other deploy', 'b', ['b', 'a']],
    ['a revert', 'a', ['a', 'b']],
  ])('in %s', (_, declared, kept) => {
    const previous = new Map(Object.entries({ broker: 'a', removed: 'z' }));
    const installed = new Map([['broker', 'b']]);
    expect(decideRetention(new Map([['broker', declared]]), { installed, previous }).kept).toEqual(kept);
  });
});
