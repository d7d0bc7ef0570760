import { createHash } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { must, run } from '../../scripts/command';
import { evaluate } from '../../test/e2e/support/broker';
import { ask } from '../../test/e2e/support/management';
import { Case } from './case';

const SUBNET = '172.31.52.0/24';
const SALT = Buffer.from('salt');
const SHA_512 = Buffer.concat([SALT, createHash('sha512').update(SALT).update('example').digest()]);
/** Passes synth, but every broker rejects it. */
const REFUSED = { arguments: { 'x-max-in-memory-length': 'many' } };
const LINES = ['password_hashing_module = rabbit_password_hashing_sha512', 'default_vhost = main'];

const queue = (name: string, values: object = {}): object => ({ name, arguments: values });
const policy = (name: string, pattern: string, priority: number, definition: object): object => ({
  name,
  pattern,
  priority,
  definition,
  'apply-to': 'queues',
});
const QUORUM = { 'x-queue-type': 'quorum' };
const EXPORT_OF_3 = {
  rabbit_version: '3.13.7',
  users: [{ name: 'old', password_hash: SHA_512.toString('base64'), tags: 'management' }],
  permissions: [{ user: 'old', configure: '(?i)^OLD', write: '', read: '' }],
  parameters: [
    { component: 'federation-upstream', name: 'u', value: { uri: 'amqp://', 'ha-policy': 'all' } },
  ],
  policies: [
    policy('shield', '^brief\\.shielded', 10, { 'ha-mode': 'all' }),
    policy('brief', '^brief', 0, { 'message-ttl': 1000 }),
    policy('twin', '^brief\\.other', 0, { 'message-ttl': 1000 }),
    policy('mirrored', '^ledger$', 0, { 'ha-mode': 'all', 'message-ttl': 1000 }),
    policy('full', '^jobs$', 0, { 'ha-mode': 'all', 'max-length': 5, overflow: 'reject-publish-dlx' }),
  ],
  queues: [
    queue('brief.shielded'),
    queue('brief.other', { 'x-dead-letter-exchange': 'none' }),
    queue('ledger', { ...QUORUM, 'x-max-priority': 5 }),
    queue('jobs'),
    queue('log', { 'x-queue-type': 'stream' }),
    queue('flat', { 'x-max-priority': 0 }),
  ],
  bindings: [{ source: 'amq.fanout', destination: 'amq.gen-abc', destination_type: 'queue' }],
};
const BOUNDED = { pattern: '^orders$', definition: { 'max-length': 5 } };

describe('one broker', () => {
  const broker = new Case({ prefix: 'e2e-rabbit-declared', subnet: SUBNET });
  const image = `${broker.host()}:other`;
  const options = { hosts: 1, extraLines: LINES };
  const started = (): Promise<string> =>
    must('docker', 'inspect', '--format={{.State.StartedAt}}', broker.host());
  const setPolicy = (name: string, pattern: string, definition: object, priority = 0): Promise<string> =>
    evaluate(
      broker.host(),
      `ok = rabbit_policy:parse_set(<<"/">>, <<"${name}">>, <<"${pattern}">>, ` +
        `<<${JSON.stringify(JSON.stringify(definition))}>>, "${priority}", <<"all">>, none).`,
    );

  beforeAll(() => {
    broker.write('old.json', EXPORT_OF_3);
    broker.change({ options, files: { 'old.json': { classicToQuorum: true } } });
  });
  afterAll(async () => {
    await broker.remove();
    await run('docker', ['rmi', image]);
  });

  it('fails its first deploy for a rejected queue, and status says so until a deploy fixes it', async () => {
    const { code, output } = await broker.applyWith({ queues: { orders: REFUSED } });
    expect.soft(output).toMatch(/the definitions were rejected: .*x-max-in-memory-length/);
    expect.soft(code).toBe(1);
    expect.soft(await broker.state()).toMatch(/^has not applied all definitions: .* declare$/);
    broker.change({ queues: { orders: {} }, policies: { bounded: BOUNDED } });
    await broker.mustApply();
    expect(await broker.state()).toBe('serves');
    expect(await broker.queues()).toContain('orders');
  });

  it('keeps the messages of imported queues as long as their previous brokers did', async () => {
    const names = ['brief.shielded', 'ledger', 'brief.other', 'jobs'];
    const confirmed: number[] = [];
    for (const name of names) confirmed.push(await broker.offer(name, 10));
    expect(confirmed).toEqual([10, 10, 10, 5]);
    await pause(3000);
    expect(await Promise.all(names.map((name) => broker.count(name)))).toEqual([10, 10, 0, 5]);
  });

  it('delivers a message of a converted queue more often than the new default allows', async () => {
    const deliveries = await broker.connected(async (connection) => {
      const bodies = new Set<number>();
      for (let turn = 0; turn < 25; turn += 1) {
        const channel = await connection.acquire();
        const message = await channel.basicGet({ queue: 'ledger' });
        if (message !== undefined) bodies.add(turn);
        await channel.close();
      }
      return bodies.size;
    });
    await pause(500);
    expect([deliveries, await broker.count('ledger')]).toEqual([25, 10]);
  });

  it('follows its settings: the hashing module, the default vhost and the size of the log', async () => {
    const outputs = await broker.outputs();
    const login = { ...outputs, administrator_name: 'old', administrator_password: 'example' };
    expect
      .soft(await ask(login, outputs.management_urls[0] ?? '', '/api/whoami'))
      .toMatchObject({ name: 'old' });
    expect.soft(await evaluate(broker.host(), 'rabbit_vhost:exists(<<"main">>).')).toBe('true');
    const size = 'maps:get(wal_max_size_bytes, ra_system:fetch(quorum_queues)).';
    expect(Number(await evaluate(broker.host(), size))).toBe(64 * 2 ** 20);
  });

  it('syncs before it confirms for quorum queues only, as the manual says of a power cut', async () => {
    const calls = '[{prim_file, Function, 1} || Function <- [sync, datasync]]';
    const syncsFor = async (name: string): Promise<number> => {
      await evaluate(broker.host(), `[erlang:trace_pattern(Call, true, [call_count]) || Call <- ${calls}].`);
      await broker.offer(name, 50);
      const counts = `[element(2, erlang:trace_info(Call, call_count)) || Call <- ${calls}]`;
      return Number(await evaluate(broker.host(), `lists:sum(${counts}).`));
    };
    const [quorum, classic, stream] = [
      await syncsFor('ledger'),
      await syncsFor('flat'),
      await syncsFor('log'),
    ];
    console.log(`syncs for 50 confirms: quorum ${quorum}, classic ${classic}, stream ${stream}`);
    expect(quorum).toBeGreaterThanOrEqual(50);
    expect(Math.max(classic, stream)).toBeLessThan(25);
  });

  it('rejects removing a key from the code, before any change', async () => {
    const definition = { ...BOUNDED.definition, overflow: 'reject-publish' };
    broker.change({ policies: { bounded: { ...BOUNDED, definition } } });
    await broker.mustApply();
    broker.change({ policies: { bounded: BOUNDED } });
    const before = await started();
    const restarting = { ...options, extraLines: [...LINES, 'frame_max = 65536'] };
    const { output } = await broker.applyWith({ options: restarting });
    expect.soft(output).toContain(`would lose a key: add 'overflow': "reject-publish" to policy bounded`);
    const base = await must('docker', 'inspect', '--format={{.Config.Image}}', broker.host());
    await must(
      'sh',
      '-c',
      `printf 'FROM ${base}\\nLABEL other=1\\n' | docker build --quiet --tag ${image} -`,
    );
    expect.soft((await broker.applyWith({ image })).output).toContain('would lose a key');
    expect.soft(await started()).toBe(before);
    broker.change({ options, image: base, policies: { bounded: { ...BOUNDED, definition } } });
  });

  it('rejects that too when the broker is down at the deploy', async () => {
    await broker.mustApply();
    // A quorum queue may accept a message beyond its limit.
    expect(await broker.offer('orders', 10)).toBeLessThan(10);
    await must('docker', 'stop', broker.host());
    const { output } = await broker.applyWith({ policies: { bounded: BOUNDED } });
    expect.soft(output).toContain('would lose a key');
    expect(await broker.offer('orders', 3)).toBe(0);
  });

  it('rejects a change after which an undeclared policy would apply to a queue', async () => {
    await setPolicy('by-hand', '^orders', { 'message-ttl': 1 }, -1);
    const { output } = await broker.applyWith({ policies: { bounded: { ...BOUNDED, pattern: '^other$' } } });
    expect.soft(output).toContain("orders in vhost / would get 'message-ttl': 1 from policy by-hand");
    const definition = { ...BOUNDED.definition, overflow: 'reject-publish' };
    broker.change({ policies: { bounded: { ...BOUNDED, definition } } });
  });

  it('fails a deploy that restarts for a queue that the broker silently leaves out', async () => {
    const limited = { ...options, extraLines: [...LINES, 'cluster_queue_limit = 7'] };
    const { code, output } = await broker.applyWith({
      options: limited,
      queues: { orders: {}, eighth: {} },
    });
    expect(output).toContain('the broker has not created queue eighth in vhost /');
    expect(code).toBe(1);
  });
});

describe('three brokers', () => {
  const cluster = new Case({ prefix: 'e2e-rabbit-three', subnet: SUBNET });
  afterAll(() => cluster.remove());

  it('fail a deploy that restarts them for a rejected queue, and all say so', async () => {
    await cluster.mustApply();
    const options = { extraLines: ['frame_max = 65536'] };
    const { output } = await cluster.applyWith({ options, queues: { orders: REFUSED } });
    expect(output).toMatch(/the definitions were rejected: .*x-max-in-memory-length/);
    expect(await cluster.state(3)).toMatch(/^has not applied all definitions/);
  });
});

describe.each(['independent', 'moving'] as const)('a warren with the store %s', (warren) => {
  const pair = new Case({ prefix: 'e2e-rabbit-warren', subnet: SUBNET, warren });
  afterAll(() => pair.remove());

  it('fails its first deploy for a rejected queue, and has the queue after the next', async () => {
    const { code, output } = await pair.applyWith({ queues: { orders: REFUSED } });
    expect.soft(output).toMatch(/the definitions were rejected: .*x-max-in-memory-length/);
    expect.soft(code).toBe(1);
    pair.change({ queues: { orders: {} } });
    await pair.mustApply();
    const known = await Promise.allSettled([pair.queues(1), pair.queues(2)]);
    const queues = known.flatMap((answer) => (answer.status === 'fulfilled' ? answer.value : []));
    expect(queues).toEqual(warren === 'moving' ? ['orders'] : ['orders', 'orders']);
  });
});
