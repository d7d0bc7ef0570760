import { describe, expect, it } from 'vitest';
import { ROOT } from '../../scripts/load';
import { Deployment } from './support/deployment';
import { deployedAt } from './support/earlier-version';
import { expectNoLoss, SteadyTraffic } from './support/steady-traffic';
import { connect, drain, publish } from './support/traffic';
import { startsDuring } from './support/containers';
import { frugalImages } from './support/test-images';

/** The first commit in which the agent creates the containers. */
const COMMIT = 'cba69cf';
/** Declared without a type, as frameworks do. */
const OWN_QUEUE = { queue: 'own', durable: true };
const HOSTS = ['proxy-1', 'proxy-2', 'rabbitmq-1', 'rabbitmq-2', 'rabbitmq-3'].map(
  (host) => `e2e-release-${host}`,
);
const deployment = new Deployment({
  prefix: 'e2e-release',
  subnet: '172.30.19.0/24',
  rabbitmqImage: frugalImages().rabbitmq,
});
const outputs = deployedAt(COMMIT, deployment);

describe(`a cluster that commit ${COMMIT} deployed`, () => {
  it('is taken over while it stays available, with its data, network and secrets, and restarts each container once', async () => {
    const connection = connect(outputs());
    await connection.queueDeclare(OWN_QUEUE);
    await publish(connection, OWN_QUEUE.queue, 10);
    await connection.close();
    const traffic = new SteadyTraffic(outputs(), 'orders');
    await traffic.goesOn();
    const said = deployment.transcript.length;
    deployment.use(`${ROOT}/dist/test/e2e/app.js`);
    deployment.change({ rabbitmqSettings: { default_queue_type: 'classic' } });
    expect((await deployment.brokers('status')).output).toMatch(/-rabbitmq is healthy/);
    // They get no-new-privileges.
    const started = await startsDuring(HOSTS, () => deployment.mustApply());
    await traffic.goesOn();
    await expectNoLoss(`a deploy over one of commit ${COMMIT}`, traffic);
    expect(deployment.transcript.slice(said)).not.toMatch(
      /docker_(network|volume)\.\S+: (Creating|Modifying|Destroying)/,
    );
    expect(started).toEqual(HOSTS);
    expect(await deployment.outputs()).toEqual(outputs());
  });

  it('keeps the classic queue that a client made, for the same client, which may now declare a quorum queue as well', async () => {
    const connection = connect(outputs());
    expect(await connection.queueDeclare(OWN_QUEUE)).toMatchObject({ messageCount: 10 });
    expect((await drain(connection, OWN_QUEUE.queue, 10)).size).toBe(10);
    expect(await connection.queueDeclare({ ...OWN_QUEUE, queue: 'orders' })).toMatchObject({
      queue: 'orders',
    });
    await connection.close();
  });

  it('is done with that: the next diff shows no changes', async () => {
    expect((await deployment.plan()).output).toContain('No changes.');
  });
});
