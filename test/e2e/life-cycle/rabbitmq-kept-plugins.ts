import { expect } from 'vitest';
import { eventually, must } from '../../../scripts/command';
import { LifeCycle } from '../contract/contract';
import { DeployedRow } from '../contract/deployed-row';
import { accessOf } from '../contract/rabbitmq';
import { step } from '../contract/step';
import { evaluate } from '../support/broker';
import { connect, drain, publish } from '../support/traffic';
import { readDrift, revertAsPrinted } from './printed-drift';

const SHOVEL = {
  'src-uri': 'amqp://',
  'src-queue': 'overflow',
  'dest-uri': 'amqp://',
  'dest-queue': 'rescued',
};

function control(cluster: DeployedRow, ...args: readonly string[]): Promise<string> {
  return cluster.succeeds('cli', cluster.group, '--', 'rabbitmqctl', ...args);
}

export function keptPluginStep(life: LifeCycle): void {
  step('first aid: keeps a plugin that was enabled by hand while a shovel uses it', async () => {
    const { cluster } = life;
    const [first = '', second = ''] = cluster.servers;
    const listEnabled = async (): Promise<readonly string[]> => {
      const question = 'lists:member(rabbitmq_shovel, rabbit_plugins:active()).';
      const answers = await Promise.all(cluster.servers.map((host) => evaluate(host, question)));
      return cluster.servers.filter((_, index) => answers[index]?.trim() === 'true');
    };
    for (const host of cluster.servers)
      await must(
        'docker',
        'exec',
        host,
        '/opt/brokers/bin/rabbitmq-cli',
        'rabbitmq-plugins',
        'enable',
        'rabbitmq_shovel',
      );
    const connection = connect(accessOf(await cluster.loginOf()));
    for (const queue of ['overflow', 'rescued'])
      await connection.queueDeclare({ queue, durable: true, arguments: { 'x-queue-type': 'quorum' } });
    await connection.close();
    await control(cluster, 'set_parameter', 'shovel', 'rescue', JSON.stringify(SHOVEL));
    expect(await readDrift(cluster)).toContain("addPlugin('rabbitmq_shovel')");

    await must('docker', 'restart', '--time=60', first);
    await eventually('the restarted broker', 180, () =>
      must('docker', 'exec', first, '/opt/brokers/bin/rabbitmq-node', 'ready'),
    );
    expect(await cluster.outputOf({ users: ['app', 'unrelated'] })).toContain('used by shovel rescue');
    await must('docker', 'rm', '--force', second);
    await cluster.mustApply();
    await cluster.succeeds('repair');
    expect(await listEnabled()).toEqual(cluster.servers);
    expect((await cluster.plan()).output).toContain('No changes.');
    const client = connect(accessOf(await cluster.loginOf()));
    await publish(client, 'overflow', 5);
    expect((await drain(client, 'rescued', 5)).size).toBe(5);

    await revertAsPrinted(cluster);
    expect(await readDrift(cluster)).toContain(`plugin rabbitmq_shovel on ${first} is not declared`);
    await cluster.succeeds('repair');
    expect(await listEnabled()).toEqual([]);
    for (const queue of ['overflow', 'rescued']) await client.queueDelete(queue);
    await client.close();
    await cluster.outputOf({ users: ['app'] });
    await cluster.expectEmptyPlan();
  });
}
