import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { load } from '../../scripts/load';

interface SpareState {
  readonly withSpareState: (
    args: readonly string[],
    project: string,
    work: () => Promise<number>,
  ) => Promise<number>;
}

let project: string;
let file: string;
beforeEach(() => {
  project = mkdtempSync(join(tmpdir(), 'brokers-spare-'));
  file = join(project, 'cdktf.out/stacks/local/errored.tfstate');
});
afterEach(() => {
  vi.restoreAllMocks();
  rmSync(project, { recursive: true });
});

/** Returns the size of the file while a command runs, and whether the file exists afterwards. */
async function during(args: readonly string[], work = () => {}): Promise<[number, boolean]> {
  const { withSpareState } = await load<SpareState>('spare-state');
  const size = await withSpareState(args, project, () => {
    const found = existsSync(file) ? statSync(file).blocks * 512 : 0;
    work();
    return Promise.resolve(found);
  });
  return [size, existsSync(file)];
}

describe('a state that may not fit on the disk', () => {
  it('has room while a command may write one', async () => {
    const [size, stays] = await during(['deploy', 'local', '--auto-approve']);
    expect(size).toBeGreaterThanOrEqual(16 * 2 ** 20);
    expect(stays).toBe(false);
    expect(await during(['diff', 'local'])).toEqual([0, false]);
  });

  it('stays where Terraform put it, and the disk is named', async () => {
    const say = vi.spyOn(console, 'error').mockReturnValue();
    const state = '{"version": 4, "serial": 8}';
    await during(['deploy', 'local'], () => {
      writeFileSync(file, state);
    });
    expect(say.mock.calls).toEqual([
      [expect.stringMatching(/^The disk is full: .*errored\.tfstate\. Make room/)],
    ]);
    await during(['deploy', 'local']);
    expect(readFileSync(file, 'utf8')).toBe(state);
  });
});
