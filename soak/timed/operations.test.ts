import { stepsOf } from '../../test/docs/repository';
import { OPERATIONS } from '../../test/e2e/ecs/operations';
import { EcsProd, startedAnew } from '../../test/e2e/ecs/prod';
import { BROKERS } from '../../test/e2e/support/prod-settings';
import { expectServed } from '../../test/e2e/support/steady-traffic';
import { connect, drain, publish } from '../../test/e2e/support/traffic';

const [FIRST = ''] = BROKERS;
/** Some tasks run several deploys or restart all five machines, which takes ten minutes on a busy engine. */
const LIMIT_MILLISECONDS = 1_800_000;

let prod: EcsProd;

beforeAll(async () => {
  prod = await EcsProd.start('e2e-operations', '172.30.128.0/20');
  prod.provider.faults.add({ kind: 'no-stock', times: 1 });
});

afterAll(async () => {
  await prod.remove();
});

// Empty nodes bootstrap a cluster only when all of them respond, because an unreachable one may have the
// data.
it('a first deploy fails for a machine that is out of stock, and the next one continues', async () => {
  const sold = await prod.environments.deploy('prod');
  expect(sold.code).not.toBe(0);
  expect(sold.output).toContain('OperationDenied.NoStock');
  const { code, output } = await prod.environments.apply('prod');
  expect(code, output).toBe(0);
  expect(await prod.membersOf('orders')).toEqual(BROKERS);
});

it.each(OPERATIONS)(
  'what $tasks say is what happens, and clients go on',
  async ({ tasks, before, kills = [], containers, machines }) => {
    const were = await prod.uptimes();
    await before?.(prod);
    const traffic = prod.traffic();
    await prod.follow(tasks, kills, async ({ clusters }) => {
      const names = Array.from(
        { length: clusters.rabbitmq.hosts ?? 3 },
        (_, index) => `prod-rabbitmq-${index + 1}`,
      );
      expect(await prod.membersOf('orders')).toEqual(names);
      const last = names.at(-1) ?? '';
      for (const known of ['getent hosts', 'docker exec rabbitmq getent hosts'])
        expect(await prod.machine(FIRST).execOrThrow(`${known} ${last}`)).toContain(last);
    });
    await expectServed(tasks.join(' and '), traffic, tasks.includes('Change machines') ? 5 : Infinity);
    const are = await prod.uptimes();
    expect(startedAnew(were, are, 'container')).toEqual(containers);
    expect(startedAnew(were, are, 'machine')).toEqual(machines);
    await prod.expectNoChanges();
  },
  LIMIT_MILLISECONDS,
);

it('a new Erlang cookie is announced as a full stop, after which all nodes are healthy and have their messages', async () => {
  const connection = connect(prod.outputs);
  const { confirmed } = await publish(connection, 'orders', 100);
  await connection.close();
  const were = await prod.uptimes();
  const [commands] = stepsOf('Rotate a secret');
  if (commands === undefined) throw new Error('the page has no commands');
  const rotated = commands.text.replace('administrator-password', 'erlang-cookie');
  const { code, output } = await prod.environments.type(rotated);
  expect(code, output).toBe(0);
  expect(output).toContain('prod-rabbitmq: ALL HOSTS STOP at once');
  const announced = output.indexOf('erlang-cookie changes');
  expect(announced, output).toBeGreaterThan(-1);
  expect(output.slice(0, announced)).not.toMatch(/: (replaced|created|stopp)/);
  const are = await prod.uptimes();
  expect(startedAnew(were, are, 'container')).toEqual(BROKERS);
  expect(startedAnew(were, are, 'machine')).toEqual([]);
  const again = connect(prod.outputs);
  const seen = await drain(again, 'orders', confirmed.length);
  await again.close();
  expect(confirmed.filter((id) => !seen.has(id))).toEqual([]);
  await prod.expectNoChanges();
});

it('neither what the cloud keeps of all that nor what was printed has a secret', async () => {
  const cookie = await prod.machine(FIRST).execOrThrow('cat /etc/brokers/secrets/erlang-cookie');
  expect(cookie).toMatch(/^[0-9a-f]{64}$/);
  const records = prod.provider.executions.map(({ content, output }) => `${content}\n${output}`).join('\n');
  const { transcript } = prod.environments;
  expect(records).toContain('rabbitmq-node ready');
  expect(transcript).toContain('Apply complete!');
  for (const secret of [cookie, prod.outputs.administrator_password]) {
    expect(records).not.toContain(secret);
    expect(transcript.includes(secret)).toBe(false);
    expect(records).not.toContain(Buffer.from(secret).toString('base64').slice(0, 40));
  }
});

it('nothing is left when it is destroyed', async () => {
  const { code, output } = await prod.environments.destroy('prod');
  expect(code, output).toBe(0);
  // The disks of the removed nodes remain, because their deletion was never requested.
  expect(prod.provider.resources('alicloud_ecs_disk')).toHaveLength(2);
  expect(prod.provider.size()).toBe(2);
});
