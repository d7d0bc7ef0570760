import { expect } from 'vitest';
import { eventually, must } from '../../../scripts/command';
import { LifeCycle } from '../contract/contract';
import { DeployedRow } from '../contract/deployed-row';
import { loginOf } from '../contract/kafka';
import { step } from '../contract/step';
import { kafkaTool } from '../kafka/administration';
import { roundTrip } from '../traffic/kafka';
import { expectDegraded, repairAsPrinted } from './degraded';
import { declareBootStep } from './java-boot';

const UNCLEAN = 'unclean.leader.election.enable';
const MINIMUM = 'min.insync.replicas';
/** Runs a broker and a controller with the id 9 beside a broker, on other ports. `$0` is the address. */
const START_UNDECLARED = `mkdir /tmp/undeclared && cd /tmp/undeclared
  listeners=INNER://$0:9191,CONTROLLER://$0:9193
  { cat /etc/kafka/server.properties
    printf '%s\\n' process.roles=broker,controller node.id=9 log.dirs=$PWD/data listeners=$listeners \\
      advertised.listeners=$listeners controller.quorum.auto.join.enable=true log.cleaner.dedupe.buffer.size=4000000 \\
      listener.name.controller.sasl.enabled.mechanisms=PLAIN
  } >properties
  id=$(sed -n 's/^cluster.id=//p' /var/lib/kafka/data/meta.properties)
  java -cp '/opt/kafka/lib/*' kafka.tools.StorageTool format -c properties --cluster-id=$id --no-initial-controllers
  java -Xmx160m -Dlog4j2.configurationFile=/etc/kafka/log4j2.properties -cp '/opt/kafka/lib/*' kafka.Kafka properties >log 2>&1 &
  echo $! >pid`;

const tool = async (cluster: DeployedRow, name: string, line: string): Promise<string> =>
  kafkaTool(loginOf(await cluster.loginOf()), name, ...line.split(' '));

/** Sends what the `cli` command has no tool for, through the protocol module `k` of the first broker. */
function request(cluster: DeployedRow, statement: string): Promise<string> {
  const program = `import kafka_cluster as k\n${statement}`;
  return must('docker', 'exec', '-w/opt/brokers/bin', ...cluster.names('1-broker'), 'python3', '-c', program);
}

function keepTwoReplicas(cluster: DeployedRow, topic: string, partitions: string): Promise<string> {
  return request(
    cluster,
    `k.reassign(k.myself().connect(), {("${topic}", n): [1, 2] for n in ${partitions}})`,
  );
}

async function createOffsetsTopic(cluster: DeployedRow): Promise<void> {
  await roundTrip(loginOf(await cluster.loginOf('app')), 'orders', { group: 'app' });
}

/** Declares the steps in which Kafka loses its protection against the next fault. */
export function declareProtectionSteps(life: LifeCycle): void {
  step('protection: reports and repairs configs that turn durability off', async () => {
    const { cluster } = life;
    await createOffsetsTopic(cluster);
    for (const owner of ['--broker-defaults', '--topic orders', '--topic __consumer_offsets'])
      await tool(cluster, 'ConfigCommand', `--alter ${owner} --add-config ${MINIMUM}=1,${UNCLEAN}=true`);
    await request(cluster, `k.alter_configs([k.config_change(k.BROKER, "102", {"${UNCLEAN}": "true"})])`);
    const status = await expectDegraded(cluster, [
      ...['all brokers', 'topic orders', 'topic __consumer_offsets'].flatMap((owner) => [
        `${MINIMUM} of ${owner} is 1, but the code declares 2`,
        `${UNCLEAN} of ${owner} is true, but the code declares false`,
      ]),
      `${UNCLEAN} of controller 102 is true`,
    ]);
    await repairAsPrinted(cluster, status);
    const configs = await tool(cluster, 'ConfigCommand', '--describe --all --topic orders');
    expect(configs).toContain(`  ${MINIMUM}=2 `);
    expect(configs).toContain(`  ${UNCLEAN}=false `);
  });

  step('protection: adds lost replicas before a broker stops, and in a deploy', async () => {
    const { cluster } = life;
    await createOffsetsTopic(cluster);
    await keepTwoReplicas(cluster, 'orders', '[0]');
    await keepTwoReplicas(cluster, '__consumer_offsets', '[1]');
    await expectDegraded(cluster, [
      'topic orders has 2 of 3 replicas for partition 0',
      'topic __consumer_offsets has 2 of 3 replicas for partition 1',
    ]);
    await cluster.underTraffic('a restart with lost replicas', async () => {
      const output = await cluster.succeeds('restart', ...cluster.names(2));
      expect(output).toMatch(/orders-0 must get the missing replicas first[^]*restarting/);
    });
    const topics = await tool(cluster, 'TopicCommand', '--describe');
    expect(topics).not.toMatch(/Replicas: \d,\d\s|throttled/);

    await keepTwoReplicas(cluster, 'orders', 'range(3)');
    await tool(cluster, 'ConfigCommand', `--alter --topic orders --add-config ${MINIMUM}=1`);
    expect((await cluster.plan()).output).toContain('topic orders has 2 of 3 replicas for partition 0, 1, 2');
    expect(await cluster.outputOf({})).toMatch(/moved orders to broker 3[^]*reverted min.insync.replicas/);
    await cluster.expectEmptyPlan();
  });

  step(
    'protection: removes a voter and a broker that are not declared, and moves their replicas',
    async () => {
      const { cluster } = life;
      const [, , address = ''] = await cluster.addresses();
      const shell = (...script: readonly string[]): Promise<string> =>
        must('docker', 'exec', ...cluster.names('3-broker'), 'bash', '-ec', ...script);
      await shell(START_UNDECLARED, address);
      try {
        await eventually('the undeclared server', 120, () =>
          request(cluster, 'assert 9 in k.quorum().caught_up() & k.serving(k.myself().connect())'),
        );
        await tool(cluster, 'TopicCommand', '--create --topic spread --replica-assignment 1:2:9');
      } finally {
        console.log(await shell('cd /tmp/undeclared; tail log; kill -9 "$(cat pid)"; rm -r "$PWD"'));
      }
      const status = await expectDegraded(cluster, [
        'controller 9 is a voter, but is not declared',
        'broker 9 is registered, but is not declared',
        'topic spread has a replica on the undeclared broker 9 for partition 0',
      ]);
      await repairAsPrinted(cluster, status);
      expect(await tool(cluster, 'TopicCommand', '--describe --topic spread')).toMatch(
        /Isr: [123],[123],[123]/,
      );
      await tool(cluster, 'TopicCommand', '--delete --topic spread');
    },
  );

  step('protection: reports a controller that was removed from the quorum', async () => {
    const { site, cluster } = life;
    await site.stop(cluster.names('3-controller')[0] ?? '');
    await eventually('the removal', 60, () => request(cluster, 'k.CONTROLLERS.pop(); k.remove_old_voters()'));
    await expectDegraded(cluster, [`controller 103 on ${cluster.group}-3 is not a voter`]);
    await cluster.mustApply();
    await cluster.succeeds('status');
  });

  step('protection: has a broker that registers again after it was unregistered', async () => {
    const { cluster } = life;
    await cluster.underTraffic('an unregistered broker', async () => {
      await tool(cluster, 'ClusterTool unregister', '--id 3');
      await eventually('a healthy cluster', 180, () => cluster.succeeds('status'));
    });
    expect(await must('docker', 'logs', ...cluster.names('3-broker'))).toContain('was unregistered by hand');
  });

  declareBootStep(life, '3-broker');
}
