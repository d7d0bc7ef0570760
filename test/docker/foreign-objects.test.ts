import { assertOwnContainers } from '../../lib/docker/agent/ownership';
import { preflight } from '../../lib/docker/agent/preflight';
import { INPUT_VARIABLE } from '../../lib/rollout/agent/input';
import { FakeEngine } from './fake-engine';

const PLATFORM = { labels: { 'cdktf-brokers.stack': 'local' }, network: 'net' };

function listing(kind: string, stdout: string): FakeEngine {
  return new FakeEngine((line) => (line.startsWith(kind) ? { stdout } : {}));
}

afterEach(() => {
  vi.unstubAllEnvs();
});

it("a deploy does not reuse a volume that something else has created, or that has another product's data", async () => {
  const request = {
    ...PLATFORM,
    subnet: '10.1.0.0/24',
    images: [],
    pulls: false,
    hosts: [],
    volumes: { 'mq-1-data': 'rabbitmq' },
  };
  await expect(preflight(listing('volume', '\tmq-1-data\t\t\n'), request)).rejects.toThrow(
    'mq-1-data is taken',
  );
  await expect(preflight(listing('volume', '\tmq-1-data\tshop\tshop\n'), request)).rejects.toThrow(
    /belongs to stack shop.*composition.md#move-to-another-stack/,
  );
  await expect(preflight(listing('volume', 'valkey\tmq-1-data\tlocal\tlocal\n'), request)).rejects.toThrow(
    /has the data of valkey, and not of rabbitmq: .* docker volume rm mq-1-data$/,
  );
  for (const kind of ['', 'rabbitmq']) {
    const engine = listing('volume', `${kind}\tmq-1-data\tlocal\tlocal\n\tother\t\n`);
    await expect(preflight(engine, request)).resolves.toBeUndefined();
  }
});

it("a command rejects another stack's container that has the name of a host", async () => {
  await expect(assertOwnContainers(listing('ps', 'mq-1\tshop\tshop\n'), PLATFORM, ['mq-1'])).rejects.toThrow(
    'belongs to stack shop',
  );
});

it('a command recognises the network of an earlier release, which has no owner, by its id', async () => {
  vi.stubEnv(INPUT_VARIABLE, JSON.stringify({ stateIds: { owners: ['abc'] } }));
  await expect(assertOwnContainers(listing('network', ' abc\n'), PLATFORM, [])).resolves.toBeUndefined();
  await expect(assertOwnContainers(listing('network', ' def\n'), PLATFORM, [])).rejects.toThrow(
    'BROKERS_DEPLOYMENT=def',
  );
});

it.each(['volume ls', 'ps'])('a deploy takes no name for free if docker %s fails', async (command) => {
  const engine = new FakeEngine((line) => (line.startsWith(command) ? { code: 124 } : {}));
  const request = { ...PLATFORM, subnet: '10.1.0.0/24', images: [], pulls: false, hosts: [] };
  await expect(preflight(engine, request)).rejects.toThrow('cannot list the');
});

it.each([
  ['read', /^undefined$/],
  ['change', /does not answer/],
])('a command that wants to %s, and cannot list the networks, gets %s', async (purpose, expected) => {
  vi.stubEnv(INPUT_VARIABLE, JSON.stringify({ stateIds: { purpose, owners: ['abc'] } }));
  const engine = new FakeEngine(() => ({ code: 1 }));
  expect(await assertOwnContainers(engine, PLATFORM, []).then(String, String)).toMatch(expected);
});
