import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Connection } from 'rabbitmq-client';
import { issueServerCertificate } from '../../lib/command/certificates/issue';
import { declare } from '../../lib/rabbitmq/agent/declare';
import { ManagementRequest } from '../../lib/rabbitmq/agent/request';
import { IO } from '../../lib/rollout/agent/process/console';
import { eventually, must, run } from '../../scripts/command';
import { ADMINISTRATOR, Broker } from '../parsers/rabbitmq-broker';
import type { ExistingSettings } from './apps/existing';
import { Deployment } from './support/deployment';
import { frugalImages } from './support/test-images';

const NAME = 'e2e-existing-broker';
const SUBNET = '172.27.20.0/24';
/** Only the second node runs. */
const [GONE, ADDRESS] = ['172.27.20.11', '172.27.20.12'];
/** Names and passwords with all the characters that are special in URLs, JSON, Terraform and shells. */
const VHOST = 'shop/%2F "ü" ${x}';
const QUEUE = 'orders?#/\\ %{y}';
const PASSWORD = 'p@ss:w/o\\rd "ü€" $& ${x} @@secret-json:user-generated@@';
const MANAGEMENT_PASSWORD = 'män:agement secret';
const SALT = Buffer.from('salt');
const HASH = Buffer.concat([SALT, createHash('sha256').update(SALT).update('as ever').digest()]).toString(
  'base64',
);
const EXPORTED = {
  vhosts: [{ name: '/', metadata: { description: 'Of the file', tags: [] } }],
  users: [{ name: 'imported', password_hash: HASH, tags: 'management', limits: { 'max-channels': 3 } }],
  topic_permissions: [{ user: 'imported', vhost: '/', exchange: 'amq.topic', write: '^a', read: '^b' }],
  parameters: [{ component: 'vhost-limits', vhost: '/', name: 'limits', value: { 'max-queues': 50 } }],
};
const NOTHING = {
  vhosts: [],
  users: [],
  permissions: [],
  policies: [],
  exchanges: [],
  queues: [],
  bindings: [],
};

describe('a broker that something else runs', () => {
  const deployment = new Deployment<ExistingSettings>(
    { prefix: 'e2e-existing-stack', nodes: [GONE, ADDRESS], authority: '', vhost: VHOST, queue: QUEUE },
    'existing',
  );
  const administrator = { name: ADMINISTRATOR.name, password: MANAGEMENT_PASSWORD };
  let broker: Broker;

  async function removeBroker(): Promise<void> {
    await run('docker', ['rm', '--force', '--volumes', NAME]);
    await run('docker', ['network', 'rm', NAME]);
  }

  async function read(...path: readonly string[]): Promise<unknown> {
    const { text } = await broker.api(
      'GET',
      path.map(encodeURIComponent).join('/'),
      undefined,
      administrator,
    );
    return JSON.parse(text);
  }

  function connect(password: string): Connection {
    const connection = new Connection({ hostname: ADDRESS, vhost: VHOST, username: 'service', password });
    onTestFinished(() => {
      connection.unsafeDestroy();
    });
    return connection;
  }

  /** Calls the agent directly, as Terraform would, to save the time of a Terraform run. */
  function declareNow(definitions: object, changes: Partial<ManagementRequest> = {}): Promise<void> {
    const request = {
      name: 'managed',
      urls: [`http://${ADDRESS}:15672`],
      user: administrator.name,
      password: administrator.password,
      timeoutSeconds: 1,
      definitions: JSON.stringify({ ...NOTHING, ...definitions }),
      secrets: [],
    };
    return declare({ ...request, ...changes }, { ...IO, print: () => undefined });
  }

  const queue = (vhost: string, name: string, type = 'classic'): object => ({
    queues: [{ vhost, name, durable: true, auto_delete: false, arguments: { 'x-queue-type': type } }],
  });

  beforeAll(async () => {
    await removeBroker();
    await must('docker', 'network', 'create', `--subnet=${SUBNET}`, NAME);
    const folder = join(deployment.directory, 'certificates');
    const issued = issueServerCertificate({ folder, name: 'mq', hosts: ['mq.example.com'] });
    const settings = [
      'management.tcp.port = 15672',
      'management.ssl.port = 15671',
      'management.ssl.certfile = /etc/rabbitmq/certificate.pem',
      'management.ssl.keyfile = /etc/rabbitmq/key.pem',
      'definitions.import_backend = local_filesystem',
      'definitions.local.path = /etc/rabbitmq/own.json',
    ];
    const all = { configure: '.*', write: '.*', read: '.*' };
    const own = {
      vhosts: [{ name: '/', metadata: { description: 'Theirs', tags: [] } }, { name: 'rented' }],
      users: [
        { ...administrator, tags: ['administrator'] },
        { name: 'tenant', password: 'rent', tags: ['policymaker'] },
      ],
      permissions: [
        { user: administrator.name, vhost: '/', ...all },
        { user: 'tenant', vhost: 'rented', ...all },
      ],
    };
    const files = {
      '/etc/rabbitmq/rabbitmq.conf': `${settings.join('\n')}\n`,
      '/etc/rabbitmq/enabled_plugins': '[rabbitmq_management].\n',
      '/etc/rabbitmq/own.json': JSON.stringify(own),
      '/etc/rabbitmq/certificate.pem': readFileSync(issued.certificate, 'utf8'),
      '/etc/rabbitmq/key.pem': readFileSync(issued.key, 'utf8'),
    };
    const place = [`--name=${NAME}`, `--network=${NAME}`, `--ip=${ADDRESS}`];
    broker = await Broker.start(NAME, files, place, frugalImages().rabbitmq);
    deployment.change({ authority: readFileSync(issued.authority.certificate, 'utf8') });
    writeFileSync(join(deployment.directory, 'definitions.json'), JSON.stringify(EXPORTED));
    vi.stubEnv('TF_VAR_management_password', MANAGEMENT_PASSWORD);
    vi.stubEnv('TF_VAR_service_password', PASSWORD);
    await deployment.mustApply();
  });

  afterAll(async () => {
    vi.unstubAllEnvs();
    await deployment.remove();
    await removeBroker();
  });

  it('gets the declarations over HTTPS from the first node that answers, and a client can use them', async () => {
    expect(deployment.transcript).toContain(`managed: declared at https://${ADDRESS}:15671`);
    const channel = await connect(PASSWORD).acquire();
    await channel.confirmSelect();
    await channel.basicPublish({ exchange: 'events', routingKey: 'order.placed' }, 'one');
    const message = await eventually('the message', 10, () =>
      channel.basicGet({ queue: QUEUE, noAck: true }),
    );
    expect(message.body).toBe('one');
    expect(await read('policies', VHOST, 'short')).toMatchObject({ definition: { 'max-length': 9 } });
    expect(await read('vhosts', VHOST)).toMatchObject({ description: 'Shop' });
  });

  it('keeps the messages of a declared queue that is full, and whose consumer fails 25 times', async () => {
    const channel = await connect(PASSWORD).acquire();
    await channel.confirmSelect();
    const results = [];
    for (let sent = 0; sent < 20; sent += 1)
      results.push(
        ...(await Promise.allSettled([
          channel.basicPublish({ exchange: 'events', routingKey: 'order.a' }, 'x'),
        ])),
      );
    const confirmed = results.filter(({ status }) => status === 'fulfilled').length;
    expect(confirmed).toBeLessThan(20);
    for (let round = 0; round < 25; round += 1) {
      const failing = await connect(PASSWORD).acquire();
      await eventually('the message', 10, () => failing.basicGet({ queue: QUEUE }));
      await failing.close();
    }
    const count = async () => (await channel.queueDeclare({ queue: QUEUE, passive: true })).messageCount;
    await expect.poll(count, { timeout: 10_000 }).toBe(confirmed);
    await channel.queuePurge(QUEUE);
    expect(await read('operator-policies', VHOST)).toMatchObject([{ definition: { 'delivery-limit': -1 } }]);
  });

  it('gets a definitions file with its hashes, topic permissions and limits', async () => {
    expect(
      (await broker.api('GET', 'whoami', undefined, { name: 'imported', password: 'as ever' })).status,
    ).toBe(200);
    expect(await read('topic-permissions', '/', 'imported')).toMatchObject([{ write: '^a' }]);
    expect(await read('vhost-limits', '/')).toMatchObject([{ value: { 'max-queues': 50 } }]);
  });

  it('keeps what was not declared', async () => {
    expect(await read('vhosts', '/')).toMatchObject({ description: 'Theirs' });
    const users = (await read('users')) as { name: string }[];
    expect(users.map(({ name }) => name).sort()).toEqual([
      'administrator',
      'generated',
      'imported',
      'service',
      'tenant',
    ]);
    expect(await read('permissions', 'rented', administrator.name)).toMatchObject({ reason: 'Not Found' });
  });

  it('has nothing to change afterwards', async () => {
    expect((await deployment.plan()).output).toContain('No changes.');
  });

  it('takes a new password, and all else once more without a loss', async () => {
    const before = await connect(PASSWORD).acquire();
    await before.confirmSelect();
    await before.basicPublish({ exchange: 'events', routingKey: 'order.placed' }, 'two');
    vi.stubEnv('TF_VAR_service_password', 'second password');
    await deployment.mustApply();
    const after = await connect('second password').acquire();
    expect((await after.basicGet({ queue: QUEUE, noAck: true }))?.body).toBe('two');
    await expect(before.basicGet({ queue: QUEUE })).rejects.toThrow('channel is closed');
    expect(await read('exchanges', VHOST, 'events', 'bindings', 'source')).toHaveLength(1);
  });

  it('shows no secret in a plan, a log or the synthesised stack', async () => {
    const { generated } = await deployment.outputs<{ generated: string }>();
    const login = { name: 'generated', password: generated };
    expect((await broker.api('GET', 'whoami', undefined, login)).status).toBe(200);
    const synthesised = await must(
      'grep',
      '--recursive',
      '--binary-files=without-match',
      '',
      join(deployment.directory, 'cdktf.out'),
    );
    const seen = [deployment.transcript, synthesised, await broker.logs()].join('\n');
    expect(deployment.transcript).toContain('max-length');
    const secrets = ['p@ss:w', 'second password', MANAGEMENT_PASSWORD, generated, HASH];
    expect(secrets.filter((secret) => seen.includes(secret))).toEqual([]);
  });

  it("removes what was removed from its own state's code, and keeps a queue by default", async () => {
    const binding = { vhost: '/', source: 'amq.topic', destination: 'kept', destination_type: 'queue' };
    const bindings = (...keys: string[]): object[] =>
      keys.map((routing_key) => ({ ...binding, routing_key, arguments: {} }));
    const [kept] = (queue('/', 'kept') as { queues: object[] }).queues;
    const whole = {
      users: [{ name: 'contractor', password: 'for a while', tags: ['administrator'] }],
      policies: [{ vhost: '/', name: 'p', pattern: '^kept$', definition: { 'max-length': 5 } }],
      queues: [kept, { ...kept, name: 'doomed', removalPolicy: 'delete' }],
      bindings: bindings('a.#', 'b'),
    };
    await declareNow(whole, { owner: 'one' });
    await declareNow({}, { owner: 'another' });
    expect(await read('users', 'contractor')).toMatchObject({ name: 'contractor' });
    await declareNow({ bindings: bindings('b') }, { owner: 'one' });
    for (const path of [
      ['users', 'contractor'],
      ['policies', '/', 'p'],
      ['queues', '/', 'doomed'],
    ])
      expect(await read(...path), path.join()).toMatchObject({ reason: 'Not Found' });
    expect(await read('bindings', '/', 'e', 'amq.topic', 'q', 'kept')).toMatchObject([{ routing_key: 'b' }]);
  });

  it('lets a tenant without the tag administrator declare in its own vhost only', async () => {
    const tenant = { user: 'tenant', password: 'rent' };
    await declareNow(queue('rented', 'mine'), tenant);
    expect(await read('queues', 'rented', 'mine')).toMatchObject({ name: 'mine' });
    await expect(declareNow(queue('/', 'other'), tenant)).rejects.toThrow(
      /could not declare queue "other" in vhost "\/".*management.user has permissions in it/,
    );
    await expect(
      declareNow({ vhosts: [{ name: 'more', metadata: { default_queue_type: 'quorum' } }] }, tenant),
    ).rejects.toThrow(/could not declare vhosts.*HTTP 401.*give management.user the tag administrator/);
  });

  it('rejects a policy that would remove an overflow setting, before any change', async () => {
    const tenant = { user: 'tenant', password: 'rent' };
    const bounded = { vhost: 'rented', name: 'b', pattern: '^mine$', priority: 0, 'apply-to': 'queues' };
    const policy = (definition: object): object => ({ policies: [{ ...bounded, definition }] });
    const kept = { 'max-length': 5, overflow: 'reject-publish' };
    await declareNow(policy(kept), tenant);
    await expect(declareNow(policy({ 'max-length': 4 }), tenant)).rejects.toThrow(
      `would lose a key: add 'overflow': "reject-publish" to policy b`,
    );
    expect(await read('policies', 'rented', 'b')).toMatchObject({ definition: kept });
  });

  it('fails for a queue that exists with other settings', async () => {
    await expect(declareNow(queue('/', 'jobs', 'quorum'))).rejects.toThrow(
      /could not declare queue "jobs" in vhost "\/".*inequivalent arg 'x-queue-type'.*declare it with its current settings/,
    );
  });

  it.each<[string, Partial<ManagementRequest>, RegExp]>([
    [
      'a wrong password',
      { password: 'wrong' },
      /could not log in as "administrator".*check management.password/,
    ],
    [
      'an unknown authority',
      { urls: [`https://${ADDRESS}:15671`] },
      /certificate.*check the URL, and for https the CA certificate/,
    ],
    ['a wrong path', { urls: [`http://${ADDRESS}:15672/mq`] }, /could not log in.*HTTP 404.*check the URL/],
    [
      'a closed port',
      { urls: [`http://${ADDRESS}:15673`] },
      /no management API answered in 1 s .*ECONNREFUSED/,
    ],
  ])('says what to do about %s', async (_, changes, message) => {
    await expect(declareNow(queue('/', 'jobs'), changes)).rejects.toThrow(message);
  });

  it('hides a secret that an error message repeats', async () => {
    const vhost = '@@secret-json:hidden@@';
    const permissions = [{ user: 'tenant', vhost, configure: '', write: '', read: '' }];
    const refused = declareNow({ permissions }, { secrets: [{ name: 'hidden', value: 'swordfish' }] });
    await expect(refused).rejects.toThrow(/^(?!.*swordfish).*\*\*\*/s);
  });

  it('keeps everything when the stack is destroyed', async () => {
    expect((await deployment.applyDestroy()).code).toBe(0);
    expect(await read('queues', VHOST, QUEUE)).toMatchObject({ name: QUEUE });
  });
});
