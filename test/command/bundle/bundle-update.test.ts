import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { placeInBundle } from '../../../lib/command/bundle/bundle-update';
import { CommandResult, run } from '../../../scripts/command';
import { ROOT } from '../../docs/repository';

type Files = Readonly<Record<string, string | undefined>>;

const UPDATE = join(ROOT, 'dist/lib/command/bundle/bundle-update.js');
const FILE = 'environments/生产 $(id).yaml';
const OFFERED = `${FILE}.from-bundle`;
let site: string;
let id = 0;

beforeEach(() => {
  site = mkdtempSync(join(tmpdir(), 'bundle-update-'));
});
afterEach(() => {
  rmSync(site, { recursive: true });
});

/** Removes a file whose text is undefined. */
function write(files: Files): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(site, path)), { recursive: true });
    if (text === undefined) rmSync(join(site, path), { force: true });
    else writeFileSync(join(site, path), text, { mode: 0o750 });
  }
}

function read(path: string): string | undefined {
  return existsSync(join(site, path)) ? readFileSync(join(site, path), 'utf8') : undefined;
}

/** Does what `tar` does with a bundle of `files`. Release 0.6.0 packed each at its own path. */
function unpack(files: Files, place = placeInBundle): void {
  const entries = Object.entries<string | undefined>({ 'cdktf.json': '{}', ...files })
    .filter(([, text]) => text !== undefined)
    .map(([path, text]) => [place(path), text] as const);
  write(Object.fromEntries(entries));
  write({ [`.offline/lists/${++id}`]: entries.map(([path]) => `${path}\n`).join('') });
}

function launch(command = 'cdktf deploy'): Promise<CommandResult> {
  return run(process.execPath, [UPDATE, String(id), 'cdktf.out/stacks', ...command.split(' ')], {
    cwd: site,
  });
}

describe('a file of the project under a newer bundle', () => {
  const NONE = undefined;
  it.each([
    ['is updated if it was not edited', 'old', 'old', 'new', 'new', NONE, ''],
    ['is added', NONE, NONE, 'new', 'new', NONE, ''],
    ['is removed if it was not edited', 'old', 'old', NONE, NONE, NONE, ''],
    ['needs nothing after the same edit in both places', 'old', 'new', 'new', 'new', NONE, ''],
    ['stays if only the site has it', NONE, 'edited', NONE, 'edited', NONE, ''],
    ['keeps an edit if the bundle has not changed it', 'old', 'edited', 'old', 'edited', NONE, 'Kept your'],
    ['stays deleted if the bundle has not changed it', 'old', NONE, 'old', NONE, NONE, 'Kept your'],
    ['keeps an edit if the bundle has removed it', 'old', 'edited', NONE, 'edited', NONE, 'does not have'],
    ['needs a merge if both have changed it', 'old', 'edited', 'new', 'edited', 'new', OFFERED],
    ['needs a merge if both have added it', NONE, 'edited', 'new', 'edited', 'new', OFFERED],
    ['needs a merge if it was deleted and changed', 'old', NONE, 'new', NONE, 'new', OFFERED],
  ])('%s', async (_, first, edit, second, result, offered, message) => {
    unpack({ [FILE]: first });
    expect([(await launch()).code, read(FILE)]).toEqual([0, first]);
    write({ [FILE]: edit });
    unpack({ [FILE]: second });
    const { code, output } = await launch();
    expect([read(FILE), read(OFFERED), code]).toEqual([result, offered, offered === NONE ? 0 : 1]);
    expect(output).toEqual(message === '' ? '' : expect.stringContaining(message));
  });
});

describe('a file that needs a merge', () => {
  beforeEach(async () => {
    unpack({ [FILE]: 'old' });
    await launch();
    write({ [FILE]: 'edited' });
    unpack({ [FILE]: 'new' });
    await launch();
  });

  it('stops every change, but not the commands of an incident', async () => {
    for (const command of ['cdktf deploy', 'cdktf-brokers repair', 'cdktf-brokers statusx'])
      expect((await launch(command)).code, command).toBe(1);
    expect(await launch('cdktf-brokers status prod')).toMatchObject({
      code: 0,
      output: expect.stringContaining(OFFERED) as string,
    });
  });

  it('is still offered by a bundle that has not changed it again', async () => {
    unpack({ [FILE]: 'new' });
    expect([(await launch()).code, read(OFFERED)]).toEqual([1, 'new']);
  });

  it('needs no second merge after the first', async () => {
    write({ [FILE]: 'merged', [OFFERED]: undefined });
    expect(await launch()).toMatchObject({ code: 0, output: '' });
    unpack({ [FILE]: 'new' });
    expect([(await launch()).code, read(FILE)]).toEqual([0, 'merged']);
  });

  it("is updated again once the bundle's version was taken", async () => {
    renameSync(join(site, OFFERED), join(site, FILE));
    unpack({ [FILE]: 'newest' });
    expect([(await launch()).code, read(FILE)]).toEqual([0, 'newest']);
  });

  it('is settled by a bundle that has the edit', async () => {
    unpack({ [FILE]: 'edited' });
    expect([(await launch()).code, read(OFFERED)]).toEqual([0, undefined]);
  });
});

it('replaces and removes no file of the project that a bundle of 0.6.0 has unpacked', async () => {
  const packages = { 'node_modules/gone/index.js': '', 'node_modules/kept/index.js': '' };
  unpack({ [FILE]: 'old', 'main.ts': 'same', 'notes.md': 'old', ...packages }, (path) => path);
  write({ [FILE]: 'edited', 'notes.md': 'edited too' });
  unpack({ [FILE]: 'old', 'main.ts': 'same', 'node_modules/kept/index.js': '' });
  expect((await launch()).code).toBe(1);
  expect([FILE, OFFERED, 'main.ts', 'notes.md'].map(read)).toEqual(['edited', 'old', 'same', 'edited too']);
  expect(readdirSync(join(site, 'node_modules'))).toEqual(['kept']);
});

it('takes nothing from a bundle that was unpacked but never run', async () => {
  unpack({ [FILE]: 'old' });
  await launch();
  unpack({ [FILE]: 'skipped', 'skipped.ts': '' });
  unpack({ [FILE]: 'new' });
  expect([(await launch()).code, read(FILE), read('skipped.ts')]).toEqual([0, 'new', undefined]);
});

it('keeps links and modes, and lets a folder and a file take the name of each other', async () => {
  unpack({ one: 'file', 'two/inner': 'in a folder' });
  await launch();
  rmSync(join(site, '.offline/project'), { recursive: true });
  unpack({ 'one/inner': 'in a folder', two: 'file' });
  symlinkSync('one', join(site, '.offline/project/link'));
  expect(await launch()).toMatchObject({ code: 0, output: '' });
  expect([read('one/inner'), read('two'), readlinkSync(join(site, 'link'))]).toEqual([
    'in a folder',
    'file',
    'one',
  ]);
  expect(statSync(join(site, 'two')).mode & 0o100).toBe(0o100);
});
