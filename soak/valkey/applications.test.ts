import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { issueServerCertificate } from '../../lib/command/certificates/issue';
import { engineImages } from '../../scripts/engine-images';
import { ValkeyApplicationsSettings } from '../../test/e2e/apps/valkey-applications';
import { Deployment } from '../../test/e2e/support/deployment';
import { imagesWith } from '../../test/e2e/valkey/replication';
import { Frameworks, ROUTES } from './frameworks';

const [PREFIX, NETWORK] = ['e2e-vk-apps', '172.31.181'];
const PUBLISHED = '127.0.0.1:21379';
const VIP = `${NETWORK}.20`;
const EVICTS = 'cached: true, evicted: true';
const stack = new Deployment<ValkeyApplicationsSettings>(
  {
    prefix: PREFIX,
    subnet: `${NETWORK}.0/24`,
    images: imagesWith(engineImages().valkey),
    publishedAt: PUBLISHED,
  },
  'valkey-applications',
);
const frameworks = new Frameworks(stack.directory);

async function connect(user: string, ...options: readonly string[]): Promise<string> {
  const { code, stdout, output } = await stack.brokers(
    'connect',
    `${PREFIX}-valkey`,
    '--user',
    user,
    ...options,
  );
  if (code !== 0) throw new Error(output);
  return stdout;
}

function testRecipes(frontEnd: string): void {
  describe.each(ROUTES)('through the %s', (route) => {
    it('Spring evicts a cache, and finds an indexed session', async () => {
      const properties = await connect('app', '--as', route === 'pair' ? 'spring' : 'spring-direct');
      expect(properties).toContain(route === 'pair' ? frontEnd : 'sentinel.nodes');
      expect(await frameworks.runSpring(properties, 'sessions')).toContain(`${EVICTS}\nsession: true`);
    });

    it('Redisson hands over a lock', async () => {
      expect(await frameworks.runRedisson(await connect('app', '--as=env'), route)).toContain(
        'handed over: true',
      );
    });

    it('BullMQ runs a job', async () => {
      expect(await frameworks.runBullMq(await connect('app', '--as=env'), route)).toBe('42');
    });

    it('Celery runs a task', async () => {
      expect(await frameworks.runCelery(await connect('app', '--as=env'), route)).toBe('5 1');
    });
  });

  it('nothing is denied', async () => {
    expect(await stack.succeeds('status')).not.toContain('user app was denied');
  });
}

beforeAll(async () => {
  writeFileSync(join(stack.directory, 'password'), 'p@s:s/w+o%41r#d;,?\\=&');
  await Promise.all([frameworks.install(), stack.mustApply()]);
});

afterAll(() => stack.remove());

describe('with the user of init and a published port', () => {
  testRecipes(PUBLISHED);

  it.each([`${VIP}:6379`, `${NETWORK}.12:26379`])('Spring connects --at %s', async (at) => {
    expect(await frameworks.runSpring(await connect('app', '--as=spring', '--at', at))).toContain(EVICTS);
  });

  it('connect says on standard error that a sentinel URI is not enough', async () => {
    const { stdout, output } = await stack.brokers(
      'connect',
      `${PREFIX}-valkey`,
      '--user=app',
      `--at=${NETWORK}.12:26379`,
    );
    expect(stdout).toMatch(/^redis-sentinel:\S+\n$/);
    expect(output).toContain('Use --as spring');
  });
});

describe('with a user that has limited keys', () => {
  it('status stays healthy, and shows what Spring and Redisson were denied', async () => {
    expect(await frameworks.runSpring(`spring.data.redis.url=${await connect('limited')}`)).toContain(
      'cached: true, evicted: false',
    );
    await expect(frameworks.runRedisson(await connect('limited', '--as=env'), 'pair')).rejects.toThrow(
      'No permissions',
    );
    const status = (await stack.succeeds('status')).replace(/\s+/g, ' ');
    expect(status).toContain('user limited was denied KEYS (once');
    expect(status).toContain("add 'redisson_lock__channel:*' to the user's channels");
  });
});

describe('with the user of init and TLS', () => {
  beforeAll(async () => {
    const hosts = [VIP, ...[11, 12, 13].map((number) => `${NETWORK}.${number}`)];
    const issued = issueServerCertificate({
      folder: join(stack.directory, 'certificates'),
      name: 'valkey',
      hosts,
    });
    const authority = readFileSync(issued.authority.certificate, 'utf8');
    await frameworks.trust(authority);
    await stack.outputOf({ tls: { ...issued, authority }, publishedAt: undefined });
  });

  testRecipes(`${VIP}:6380`);
});
