import { run } from '../../scripts/command';
import { engineImages } from '../../scripts/engine-images';
import { FourListenersSettings } from '../../test/e2e/apps/four-listeners';
import { Deployment } from '../../test/e2e/support/deployment';

const PREFIX = 'e2e-listeners';
const ERROR =
  /needs a limit of (\d+) open files, .* at most (\d+)\. Lower .* maxConnections by at least (\d+)/;
const image = engineImages().proxy;

const filesFor = (maxConnections: number): number => 8 * maxConnections + 1200;

/** Returns the default of `maxConnections` if that is too much for this engine, or else the maximum. */
async function findTooMany(): Promise<number | undefined> {
  for (const each of [4000, 1_000_000]) {
    const options = ['--rm', '--network=none', `--ulimit=nofile=${filesFor(each)}`, '--entrypoint=true'];
    if ((await run('docker', ['run', ...options, image])).code !== 0) return each;
  }
  return undefined;
}

async function listRunning(): Promise<string> {
  return (await run('docker', ['ps', '--quiet', `--filter=name=${PREFIX}-proxy`])).output;
}

it('rejects a pair that needs too many open files before anything changes, and names a fix that works', async ({
  skip,
}) => {
  const maxConnections = (await findTooMany()) ?? skip('this engine allows any maxConnections');
  const deployment = new Deployment<FourListenersSettings>(
    { prefix: PREFIX, image, maxConnections },
    'four-listeners',
  );
  onTestFinished(() => deployment.remove());

  const error = await deployment.errorOf({});
  const [, needed, , surplus = 0] = (ERROR.exec(error) ?? []).map(Number);
  expect(needed, error).toBe(filesFor(maxConnections));
  expect(await deployment.leftovers()).toEqual([]);

  const fitting = maxConnections - Math.ceil(surplus / 4);
  await deployment.outputOf({ maxConnections: fitting });
  const before = await listRunning();
  expect(await deployment.errorOf({ maxConnections: fitting + 1 })).toMatch(ERROR);
  await deployment.outputOf({ maxConnections: fitting });
  expect(await listRunning()).toBe(before);
});
