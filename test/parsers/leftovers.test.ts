import { tmpdir } from 'node:os';
import { must, run } from '../../scripts/command';
import { load } from '../../scripts/load';
import { engineImages } from '../../scripts/engine-images';

interface Resource {
  readonly kind: string;
  readonly id: string;
  readonly name: string;
}

const MINE = 'e2e-left-mine';
const OTHER = 'e2e-left-other';
const { proxy: image } = engineImages();

/** Creates a network, a volume and a container that uses both, with the labels of a deployment. */
async function create(network: string): Promise<void> {
  const labels = ['--label=cdktf-brokers.stack=left', `--label=cdktf-brokers.network=${network}`];
  await must('docker', 'network', 'create', ...labels, network);
  await must('docker', 'volume', 'create', ...labels, `${network}-data`);
  const volume = `--volume=${network}-data:/data`;
  await must(
    'docker',
    'create',
    ...labels,
    `--name=${network}-1`,
    `--network=${network}`,
    volume,
    image,
    'true',
  );
}

async function clear(): Promise<void> {
  for (const name of [MINE, OTHER]) {
    await run('docker', ['rm', '--force', '--volumes', `${name}-1`]);
    await run('docker', ['network', 'rm', name]);
    await run('docker', ['volume', 'rm', `${name}-data`]);
  }
}

const engine = () =>
  load<{
    resourcesOf: (of: { stack?: string; network?: string }) => Promise<Resource[]>;
    removeResources: (resources: readonly Resource[]) => Promise<Resource[]>;
  }>('resources');

describe('what the demo leaves', () => {
  beforeAll(async () => {
    await clear();
    await create(MINE);
    await create(OTHER);
  });

  afterAll(clear);

  it('is found by its labels and removed, and nothing of another network', async () => {
    const { resourcesOf, removeResources } = await engine();
    const mine = await resourcesOf({ stack: 'left', network: MINE });
    expect(mine.map(({ kind, name }) => [kind, name])).toEqual([
      ['container', `${MINE}-1`],
      ['network', MINE],
      ['volume', `${MINE}-data`],
    ]);
    expect(mine[0]?.id).toBe(await must('docker', 'inspect', '--format={{.Id}}', `${MINE}-1`));
    expect(mine[1]?.id).toBe(await must('docker', 'network', 'inspect', '--format={{.Id}}', MINE));

    expect(await removeResources(mine)).toEqual([]);
    expect(await resourcesOf({ stack: 'left', network: MINE })).toEqual([]);
    expect(await resourcesOf({ stack: 'left', network: OTHER })).toHaveLength(3);
  });

  it('names what could not be removed', async () => {
    const { resourcesOf, removeResources } = await engine();
    const volume = (await resourcesOf({ stack: 'left', network: OTHER })).filter(
      ({ kind }) => kind === 'volume',
    );
    // The volume cannot be removed, because a container still uses it.
    expect(volume).toHaveLength(1);
    expect(await removeResources(volume)).toEqual(volume);
  });
});

it('the engine that set-up started does not need what goes with the tests', async () => {
  const variables = "cat $(pgrep -x dockerd | sed 's#.*#/proc/&/environ#') /dev/null | tr '\\0' '\\n'";
  expect((await run('sh', ['-c', variables])).output.split('\n')).not.toContain(`TMPDIR=${tmpdir()}`);
});
