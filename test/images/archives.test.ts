import { existsSync } from 'node:fs';
import { ImageArchives } from '../../lib/images/archives';
import { buildSpecFor, RECIPES_FOLDER } from '../../lib/images/recipes';
import { TransferredImage } from '../../lib/images/wanted-image';
import { CommandResult, Engine } from '../../lib/rollout/agent/engine/engine';
import { writeSaved } from './saved-archive';

/** An engine for amd64 that records its changes. */
class SavingEngine extends Engine {
  public readonly changes: string[] = [];
  public answers = true;

  /** @param images the CPU architecture of each image, by name */
  public constructor(private readonly images: Record<string, string | undefined>) {
    super();
  }

  public override async run(args: readonly string[]): Promise<CommandResult> {
    const [verb = '', first = '', second = ''] = args;
    const last = args.at(-1) ?? '';
    if (verb === 'pull') this.images[last] = second.replace('--platform=linux/', '');
    if (verb === 'tag') this.images[last] = this.images[first];
    if (verb === 'save') {
      const saved = args.slice(3).map((name) => [name, this.images[name]] as const);
      await writeSaved(first.replace('--output=', ''), Object.fromEntries(saved));
    }
    if (['pull', 'save'].includes(verb)) this.changes.push([verb, ...args.slice(2)].join(' '));
    if (['tag', 'rmi'].includes(verb)) this.changes.push(args.join(' '));
    if (args.includes('{{.Id}}') && last in this.images)
      return { code: 0, stdout: `id-of-${last}`, stderr: '' };
    const stdout = verb === 'image' ? this.images[last] : 'amd64';
    return {
      code: this.answers && stdout !== undefined ? 0 : 1,
      stdout: stdout ?? '',
      stderr: '',
    };
  }
}

const named = (name: string, pulls = false): TransferredImage => ({ name, pulls, mirrors: {} });

function archivesOn(engine: Engine): ImageArchives {
  const archives = new ImageArchives({ recipes: RECIPES_FOLDER, print: () => undefined, engine });
  onTestFinished(() => {
    archives.remove();
  });
  return archives;
}

describe('archives of images', () => {
  it('are saved once for equal calls, and removed', async () => {
    const engine = new SavingEngine({ 'a:1': 'amd64', 'b:1': 'amd64' });
    const archives = archivesOn(engine);
    const [a, b] = [named('a:1'), named('b:1')];
    const all = await Promise.all([[a, b], [b, a], [b]].map((images) => archives.of(images, 'amd64')));
    expect(engine.changes).toEqual([
      'save --platform=linux/amd64 a:1 b:1',
      'save --platform=linux/amd64 b:1',
    ]);
    const present = (): number => new Set(all.map(({ path }) => path).filter(existsSync)).size;
    expect(present()).toBe(2);
    archives.remove();
    expect(present()).toBe(0);
  });

  it("have the images for the machine's CPU, each under a tag", async () => {
    const order = buildSpecFor('test', { kind: 'rabbitmq', version: '4.3' });
    const engine = new SavingEngine({ 'a:1': 'amd64', b: 'arm64', 'b:latest': 'arm64' });
    const images = [{ ...named(order.name), order }, named('a:1', true), named('b', true)];
    const { names } = await archivesOn(engine).of(images, 'arm64');
    expect(Object.values(names)).toEqual([`${order.name}-arm64-official`, 'a:1', 'b:latest']);
    expect(engine.changes).toContain('pull --platform=linux/arm64 a:1');
  });

  it.each([
    ['arm64', ['tag id-of-a:1 a:1', 'rmi b:1']],
    ['amd64', []],
  ])('for %s leave no image of another architecture under a pulled name', async (architecture, restored) => {
    const engine = new SavingEngine({ 'a:1': 'amd64' });
    await archivesOn(engine).of([named('a:1', true), named('b:1', true)], architecture);
    expect(engine.changes.filter((line) => !line.includes('--platform'))).toEqual(restored);
  });

  it.each([
    ['b:1', true, "image b:1 is not on this machine's Docker engine"],
    ['a:1', true, 'image a:1 is for amd64, but a machine needs arm64'],
    ['a:1', false, 'Docker is needed on this machine to provide a:1'],
  ])('are rejected for %s, with an engine: %s', async (name, answers, message) => {
    const engine = Object.assign(new SavingEngine({ 'a:1': 'amd64' }), { answers });
    await expect(archivesOn(engine).of([named(name)], 'arm64')).rejects.toThrow(message);
  });
});
