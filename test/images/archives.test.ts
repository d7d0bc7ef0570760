import { existsSync, writeFileSync } from 'node:fs';
import { ImageArchives } from '../../lib/images/archives';
import { orderFor, RECIPES_FOLDER } from '../../lib/images/recipes';
import { CarriedImage } from '../../lib/images/wanted-image';
import { CommandResult, Engine } from '../../lib/rollout/agent/engine';

/** An engine for amd64 that notes its pulls and saves. */
class SavingEngine extends Engine {
  public readonly changes: string[] = [];
  public answers = true;

  /** @param images the processor of each */
  public constructor(private readonly images: Record<string, string | undefined>) {
    super();
  }

  public override run(args: readonly string[]): Promise<CommandResult> {
    const [verb = '', first = '', second = ''] = args;
    const last = args.at(-1) ?? '';
    if (verb === 'pull') this.images[last] = second.replace('--platform=linux/', '');
    if (verb === 'tag') this.images[last] = this.images[first];
    if (verb === 'save') writeFileSync(first.replace('--output=', ''), '');
    if (['pull', 'save'].includes(verb)) this.changes.push([verb, ...args.slice(2)].join(' '));
    const stdout = verb === 'image' ? this.images[last] : 'amd64';
    return Promise.resolve({
      code: this.answers && stdout !== undefined ? 0 : 1,
      stdout: stdout ?? '',
      stderr: '',
    });
  }
}

const named = (name: string, pulls = false): CarriedImage => ({ name, pulls, mirrors: {} });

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
    expect(engine.changes).toEqual(['save a:1 b:1', 'save b:1']);
    const present = (): number => new Set(all.map(({ path }) => path).filter(existsSync)).size;
    expect(present()).toBe(2);
    archives.remove();
    expect(present()).toBe(0);
  });

  it("have the images for the machine's processor, each under a tag", async () => {
    const order = orderFor('test', { kind: 'rabbitmq', version: '4.3' });
    const engine = new SavingEngine({ 'a:1': 'amd64', 'b:latest': 'arm64' });
    const images = [{ ...named(order.name), order }, named('a:1', true), named('b', true)];
    const { names } = await archivesOn(engine).of(images, 'arm64');
    expect(Object.values(names)).toEqual([`${order.name}-arm64`, 'a:1', 'b:latest']);
    expect(engine.changes).toContain('pull --platform=linux/arm64 a:1');
  });

  it.each([
    ['b:1', true, "image b:1 is not on this machine's Docker engine"],
    ['a:1', true, 'image a:1 is for amd64, but a machine needs arm64'],
    ['a:1', false, 'a:1 must come from Docker on this machine'],
  ])('are refused for %s, with an engine: %s', async (name, answers, message) => {
    const engine = Object.assign(new SavingEngine({ 'a:1': 'amd64' }), { answers });
    await expect(archivesOn(engine).of([named(name)], 'arm64')).rejects.toThrow(message);
  });
});
