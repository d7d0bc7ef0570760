import { createHash, randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PartSizes } from '../../../../lib/alicloud/agent/api/part-sizes';
import { printProgress } from '../../../../lib/alicloud/agent/api/transfer-progress';
import { removeAllParts, removeNeedlessParts } from '../../../../lib/alicloud/agent/images/abandoned-parts';
import * as engine from '../../../../lib/rollout/agent/engine/engine';
import { IO } from '../../../../lib/rollout/agent/process/console';
import { ADDRESS, SimulatedBucket, startBucket } from './simulated-bucket';

const KEY = 'cdktf-brokers/valkey/9.1.tar.gz';
const DATA = randomBytes(5_000_000);
const printed: string[] = [];
const io = { ...IO, print: (line: string) => void printed.push(line) };
let bucket: SimulatedBucket;

beforeEach(async () => {
  bucket = await startBucket();
  printed.length = 0;
  vi.spyOn(engine, 'pause').mockResolvedValue();
});
afterEach(() => void vi.restoreAllMocks());

/** Uploads `DATA` with a clock that gains ten seconds at each look. */
function upload(): Promise<void> {
  const path = join(bucket.folder, 'archive');
  writeFileSync(path, DATA);
  let now = 0;
  return bucket.oss.put(KEY, {
    ...{ path, bytes: DATA.length, architecture: 'amd64' },
    sha256: createHash('sha256').update(DATA).digest('hex'),
    onProgress: printProgress('uploaded', io.print, () => (now += 10_000)),
  });
}

async function isStored(): Promise<boolean> {
  const path = join(bucket.folder, 'stored');
  await bucket.oss.download(KEY, path, () => undefined);
  return readFileSync(path).equals(DATA);
}

/** Drops the requests that `isLost`, from the third request on. */
function loseAfterFirstPart(isLost: (method?: string) => boolean = () => true): void {
  const first = bucket.requests.length;
  bucket.useNetwork(({ method }, response, pass) => {
    if (bucket.requests.length > first + 2 && isLost(method)) response.destroy();
    else pass();
  });
}

/** Leaves parts behind, as when the network or the deploy dies. */
async function abandonUpload(): Promise<void> {
  loseAfterFirstPart();
  await expect(upload()).rejects.toThrow('stalled');
  bucket.useNetwork();
  expect(bucket.destroy).toThrow('BucketNotEmpty');
}

describe('an upload', () => {
  it('and a download arrive, with progress, where connections drop after 60 %', async () => {
    bucket.faults.add({ kind: 'cut-transfers' });
    await upload();
    expect(printed).toEqual(
      expect.arrayContaining(['uploaded 52 % of 4.8 MiB', 'uploaded 100 % of 4.8 MiB']),
    );
    expect(await bucket.oss.find(KEY)).toEqual({ architecture: 'amd64' });
    expect(await isStored()).toBe(true);
    expect(bucket.requests.at(-1)?.headers.range).toMatch(/^bytes=4\d{6}-$/);
  });

  it('needs only the permissions of a single request', async () => {
    const statement = { Effect: 'Allow', Action: ['oss:GetObject', 'oss:PutObject'], Resource: '*' };
    bucket.faults.add({ kind: 'policy', statements: [statement] });
    await upload();
    await removeNeedlessParts(bucket.oss, 'acme', [KEY], io);
    expect(await isStored()).toBe(true);
    expect(printed.at(-1)).toMatch(/^Warning: .*AccessDenied.*npx cdktf-brokers policy/);
  });

  it('survives any number of failures while it advances', async () => {
    bucket.useNetwork((_, response, pass) => {
      if (bucket.requests.length % 4 === 1) pass();
      else response.destroy();
    });
    await upload();
    expect(await isStored()).toBe(true);
  });

  it('succeeds if the answer to its completion is lost', async () => {
    bucket.useNetwork(({ method, url }, response, pass) => {
      if (method === 'POST' && url?.includes('uploadId') === true)
        vi.spyOn(response, 'end').mockImplementation(() => response.destroy());
      pass();
      if (method === 'POST' && url?.includes('uploadId') === true) bucket.useNetwork();
    });
    await upload();
    expect(await isStored()).toBe(true);
  });

  it('says where it has stalled, and removes its parts', async () => {
    loseAfterFirstPart((method) => method === 'PUT');
    await expect(upload()).rejects.toThrow(
      /stalled after 1048576 of 5000000 bytes: 12 tries in a row failed/,
    );
    expect(bucket.destroy).not.toThrow();
  });
});

describe('abandoned parts', () => {
  it('are removed before the bucket is deleted', async () => {
    await abandonUpload();
    await removeAllParts(ADDRESS, bucket.variables, io);
    expect(bucket.destroy).not.toThrow();
  });

  it('are removed once their object is stored', async () => {
    await abandonUpload();
    await removeNeedlessParts(bucket.oss, 'acme', [KEY], io);
    expect(bucket.destroy).not.toThrow();
  });

  it("of another stack's upload are kept for a week", async () => {
    await abandonUpload();
    await removeNeedlessParts(bucket.oss, 'acme', [], io);
    expect(bucket.destroy).toThrow('BucketNotEmpty');
    vi.setSystemTime(Date.now() + 8 * 86_400_000);
    onTestFinished(() => void vi.useRealTimers());
    await removeNeedlessParts(bucket.oss, 'acme', [], io);
    expect(bucket.destroy).not.toThrow();
  });
});

it('plans no more parts than OSS takes, also if every other try fails', () => {
  const sizes = new PartSizes();
  let number = 0;
  for (let left = 4e9; left > 0;) {
    const part = sizes.next(left);
    ({ number } = part);
    sizes.record(number % 2 === 0);
    if (number % 2 === 0) left -= part.bytes;
  }
  expect(number).toBeLessThanOrEqual(10_000);
});
