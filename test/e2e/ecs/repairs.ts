import { describe, expect, it } from 'vitest';
import { eventually } from '../../../scripts/command';
import { BROKERS } from '../support/prod-settings';
import { expectNoLoss } from '../support/steady-traffic';
import { connect, drain, publish } from '../support/traffic';
import { EcsProd, inCluster, startedAnew } from './prod';

const [FIRST = '', , LAST = ''] = BROKERS;
const UNIT = '/etc/systemd/system/rabbitmq.service';

/**
 * Tests of deploys that repair damaged machines of `prod`. Routine deploys are tested by following the
 * manual.
 */
export function describeRepairs(prod: () => EcsProd): void {
  describe('a deploy over machines that run', () => {
    it('is not needed for a queue that was deleted by hand: status reports it, and repair creates it', async () => {
      const { environments } = prod();
      await prod().machine(FIRST).execOrThrow('docker exec rabbitmq rabbitmqctl delete_queue orders');
      const status = await environments.status('prod');
      expect(status.output).toContain('differs: queue orders in vhost / is missing');
      expect(status.code).toBe(3);
      const repaired = await environments.repair('prod');
      expect(repaired.code, repaired.output).toBe(0);
      expect(await prod().membersOf('orders')).toEqual(BROKERS);
      expect((await environments.status('prod')).code).toBe(0);
    });

    it('repairs what was changed by hand, and a node that lost its disk rejoins', async () => {
      const { provider, instances } = prod();
      const connection = connect(prod().outputs);
      expect((await publish(connection, 'orders', 100)).confirmed).toHaveLength(100);
      await instances.lose(LAST, 'lost');
      // A stream has to elect a new leader first.
      const status = await eventually(`${FIRST} serves without ${LAST}`, 60, async () => {
        const told = await prod().environments.status('prod');
        if (!new RegExp(`${FIRST} +healthy since .* RabbitMQ 4`).test(told.output))
          throw new Error(told.output);
        return told;
      });
      expect(status.code, status.output).toBe(1);
      expect(status.output).toMatch(new RegExp(`${LAST} +unhealthy: has no machine: deploy`));

      const [rule] = provider
        .resources('alicloud_security_group_rule')
        .filter(({ values }) => values['port_range'] === '6000/6500');
      if (rule === undefined) throw new Error('streams have no rule');
      provider.remove('alicloud_security_group_rule', rule.id);
      const byHand = {
        ...{ ...rule.values, security_group_rule_id: null },
        description: '',
        source_security_group_id: null,
        cidr_ip: '0.0.0.0/0',
      };
      await provider.add('alicloud_security_group_rule', { ...byHand, port_range: '15672/15672' });
      const kept = { port_range: '9100/9100', description: 'declared elsewhere: monitoring' };
      await provider.add('alicloud_security_group_rule', { ...byHand, ...kept });
      const { output } = await prod().environments.plan('prod');
      expect(output.replace(/\s+/g, ' ')).toContain(
        'that no construct declares: ingress tcp 15672/15672 accept 1 0.0.0.0/0.',
      );

      const before = await prod()
        .machine(FIRST)
        .execOrThrow('docker inspect --format={{.State.StartedAt}} rabbitmq');
      // A new machine image applies only to new machines, and does not stop running ones.
      await prod().deploy({ image: 'ubuntu_24_04_x64_20G_alibase_20261115.vhd' });
      expect(
        await prod().machine(FIRST).execOrThrow('docker inspect --format={{.State.StartedAt}} rabbitmq'),
      ).toBe(before);
      const open = provider
        .resources('alicloud_security_group_rule')
        .filter(({ values }) => values['cidr_ip'] === '0.0.0.0/0');
      expect(open.map(({ values }) => values['port_range'])).toEqual(['9100/9100']);
      expect(await prod().membersOf('orders')).toEqual(BROKERS);
      expect(await prod().membersOf('log')).toEqual(BROKERS);
      expect((await drain(connection, 'orders', 100)).size).toBe(100);
      await connection.close();
      await prod().expectNoChanges();
    });

    it('rejects more open files than a machine allows, before anything stops', async () => {
      const before = await prod().uptimes();
      const output = await prod().failingDeploy(inCluster({ openFiles: 1_000_000_000 }));
      expect(output).toMatch(
        /needs a limit of 1000000000 open files, .* at most (\d+)\. Set openFiles to \1 or less/,
      );
      expect(await prod().uptimes()).toEqual(before);
      prod().change(inCluster({ openFiles: 16_384 }));
    });

    it('fails at the first machine with the reason when brokers cannot start, and heals when it is taken back', async () => {
      const before = await prod().uptimes();
      // No check sees this override, which asks for more open files than the kernel allows.
      const start = `sed -n '/^ExecStart=/ s/nofile=[0-9:]*/nofile=1000000000/p' ${UNIT}`;
      await prod()
        .machine(FIRST)
        .execOrThrow(
          `mkdir -p ${UNIT}.d; { echo '[Service]'; echo ExecStart=; ${start}; } >${UNIT}.d/broken.conf`,
        );
      const output = await prod().failingDeploy(inCluster({ openFiles: 8192, readyTimeoutSeconds: 30 }));
      expect(output).toMatch(
        /is not healthy after 30 s: prod-rabbitmq-1: rabbitmq\.service [^:]*: docker: Error .*rlimit/,
      );
      expect(output).toContain('npx cdktf-brokers status prod');
      const status = await prod().environments.status('prod');
      expect(status.output).toMatch(new RegExp(`${FIRST} +unhealthy: .*rlimit`));
      const traffic = prod().traffic();
      await traffic.goesOn();
      // Delete the disk as if in the console, mistaken for an unused one.
      await prod().instances.loseDisk(FIRST, 'lost');
      expect((await prod().environments.plan('prod')).output).toMatch(/alicloud_ecs_disk\S+ will be created/);
      expect(startedAnew(before, await prod().uptimes(), 'container')).toHaveLength(1);
      await prod().machine(FIRST).execOrThrow(`rm ${UNIT}.d/broken.conf`);
      await prod().deploy(inCluster({ openFiles: 16_384, readyTimeoutSeconds: 600 }));
      await expectNoLoss('a setting taken back', traffic);
      expect(startedAnew(before, await prod().uptimes(), 'container')).toHaveLength(1);
      expect(await prod().membersOf('orders')).toEqual(BROKERS);
      // The stream coordinator survives the loss of the second disk only because it got a new member on the
      // first replaced machine right away.
      expect(await prod().membersOf('log')).toEqual(BROKERS);
    });
  });
}
