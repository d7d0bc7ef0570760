/** Tests the links of `test/e2e/apps/link-options.ts`, between three nodes and one. */
import { Connection } from 'rabbitmq-client';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { evaluate } from '../../test/e2e/support/broker';
import { Deployment } from '../../test/e2e/support/deployment';
import { RunningSite, SitesSettings, whileCut } from '../../test/e2e/support/sites';
import { announce, drain, publish } from '../../test/e2e/support/traffic';
import { expectPlacedQueues } from './placement';

const WAIT = { timeout: 120_000, interval: 1000 };
/** Two upstreams each for the exchange `news` and the queue `jobs`, one for `weather`, and the ring. */
const LINKS = 6;

/** Connects to a vhost until the end of the test. */
function connectTo({ clients }: RunningSite, vhost = '/'): Connection {
  const { endpoints, username, password } = clients;
  const connection = new Connection({ hosts: [...endpoints], username, password, vhost });
  onTestFinished(() => {
    connection.unsafeDestroy();
  });
  return connection.on('error', () => undefined);
}

const range = (from: number, count: number): number[] =>
  Array.from({ length: count }, (_, index) => from + index);

/** Expects that `queue` delivers each of `ids` once, and nothing else. */
async function expectOnce(connection: Connection, queue: string, ids: readonly number[]): Promise<void> {
  expect(await drain(connection, queue, ids.length), queue).toEqual(new Map(ids.map((id) => [id, 1])));
}

export function describeLinkOptions(
  deployment: Deployment<SitesSettings>,
  sites: () => readonly [near: RunningSite, far: RunningSite],
): void {
  describe('the options of queues and links', () => {
    beforeAll(() => deployment.outputOf({ options: 'queues' }));

    it('place the leaders and replicas of queues that are added to three nodes', async () => {
      await expectPlacedQueues(sites()[0].host);
    });

    it('move backlogs with new static shovels, from and to an address', async () => {
      const [near, far] = sites();
      await publish(connectTo(near), 'receipts', 1500);
      await publish(connectTo(far, 'eu'), 'returns', 1200);
      await deployment.outputOf({ options: 'links' });
      const [local, europe] = [connectTo(near), connectTo(far, 'eu')];
      const first = await europe.basicGet({ queue: 'booked', noAck: true });
      expect(first).toMatchObject({
        routingKey: 'receipt.eu',
        headers: { 'x-shovelled': [{ 'shovel-name': 'receipts' }] },
      });
      // Each restart of a node may repeat the messages in flight.
      const booked = await drain(europe, 'booked', 1499);
      expect(new Set([(first?.body as { id: number }).id, ...booked.keys()])).toEqual(
        new Set(range(0, 1500)),
      );
      expect(new Set((await drain(local, 'returned', 1200)).keys())).toEqual(new Set(range(0, 1200)));
    });

    it('copy what matches from an exchange once, though three nodes have the static shovel', async () => {
      const [near, far] = sites();
      await deployment.outputOf({ options: 'links' });
      await expect
        .poll(() => near.runsShovels('orders', 'invoices', 'receipts', 'returns', 'audit'), WAIT)
        .toBe(true);
      const local = connectTo(near);
      await announce(local, 'audit', 100, 30, 'user.added');
      await announce(local, 'audit', 0, 40, 'order.paid');
      await expectOnce(connectTo(far, 'eu'), 'audited', range(0, 40));
    });

    upstreamSteps(deployment, sites);

    it('leave both sites healthy, with nothing to change', async () => {
      await deployment.succeeds('status');
      expect((await deployment.plan()).output).toContain('No changes.');
    });
  });
}

function upstreamSteps(
  deployment: Deployment<SitesSettings>,
  sites: () => readonly [near: RunningSite, far: RunningSite],
): void {
  const linked = async (): Promise<ReturnType<typeof sites>> => {
    await deployment.outputOf({ options: 'links' });
    await expect.poll(() => sites()[1].runsLinks(LINKS), WAIT).toBe(true);
    return sites();
  };
  /** Publishes ten messages in each region, whose ids begin at `from` plus 0, 10 and 20. */
  const announceNews = async (near: RunningSite, from: number): Promise<void> => {
    for (const [index, region] of ['north', 'south', 'west'].entries())
      await announce(connectTo(near, region), `${region}-news`, from + 10 * index, 10);
  };

  it('fetch messages and backlogs from the upstreams of a set, and from no other', async () => {
    const [near, far] = await linked();
    const here = connectTo(far);
    await announceNews(near, 0);
    await expectOnce(here, 'news-inbox', range(0, 20));
    await expectOnce(here, 'weather-inbox', range(20, 10));
    await announce(connectTo(near, 'north'), '', 0, 1100, 'north-jobs');
    await announce(connectTo(near, 'south'), '', 1100, 300, 'south-jobs');
    await expectOnce(here, 'jobs', range(0, 1400));
  });

  it("apply each upstream's own expiry while the link is down", async () => {
    const [near, far] = await linked();
    const list = `[io:format("~ts ~b, ", [Vhost, element(2, rabbit_amqqueue:stat(Q))])
      || Vhost <- [<<"north">>, <<"south">>, <<"west">>], Q <- rabbit_amqqueue:list(Vhost),
         {_, _, _, <<"federation: ", _/binary>>} <- [amqqueue:get_name(Q)]].`;
    const buffers = async (): Promise<unknown> => (await evaluate(near.host, list)).match(/\w+ \d+/g);
    expect(await buffers()).toEqual(['north 0', 'south 0', 'west 0']);
    await whileCut(far, [near], async () => {
      await announceNews(near, 100);
      // Asking a queue for its length may count as a use, so wait for the name to go first.
      await expect
        .poll(() => evaluate(near.host, 'rabbit_amqqueue:list_names(<<"north">>).'), WAIT)
        .not.toContain('federation');
      await expect.poll(buffers, WAIT).toEqual(['south 0', 'west 10']);
    });
    await expect.poll(() => far.runsLinks(LINKS), WAIT).toBe(true);
    await announceNews(near, 200);
    const here = connectTo(far);
    await expectOnce(here, 'news-inbox', range(200, 20));
    await expectOnce(here, 'weather-inbox', [...range(120, 10), ...range(220, 10)]);
  });
}
