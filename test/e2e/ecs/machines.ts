import { Connection } from 'rabbitmq-client';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { eventually } from '../../../scripts/command';
import { BootingInstances, Machine } from '../../../simulator/lib';
import { BROKERS } from '../support/prod-settings';
import { ask, QueueDescription } from '../support/management';
import { connect, drain, publish } from '../support/traffic';
import { EcsProd } from './prod';
import { stoppedWithEngine } from './engine-stop';

const MESSAGES = 10_000;

/** Tests of events on the machines of `prod` that involve no deploy. */
export function describeMachines(prod: () => EcsProd): void {
  let instances: BootingInstances;
  let opened: Connection | undefined;
  const machine = (name: string): Machine => prod().machine(name);
  const connection = (): Connection => (opened ??= connect(prod().outputs));

  const queue = (): Promise<QueueDescription> =>
    eventually('a management page answers', 30, async () => {
      const { outputs } = prod();
      for (const url of outputs.management_urls) {
        const answer = await ask<QueueDescription>(outputs, url, '/api/queues/%2F/orders').catch(
          () => undefined,
        );
        if (answer !== undefined) return answer;
      }
      return undefined;
    });

  /** The management API can take up to 5 s to show that a member is online. */
  const allMembersOnline = async (): Promise<void> => {
    await eventually('three members of the queue online', 60, async () =>
      (await queue()).online.length === 3 ? true : undefined,
    );
  };

  beforeAll(() => {
    ({ instances } = prod());
  });

  afterAll(async () => {
    await opened?.close();
  });

  describe('machines', () => {
    it('leave the addresses of a bridge to the VPC', async () => {
      expect(
        await machine('prod-rabbitmq-1').execOrThrow('docker network ls --format={{.Name}} | sort'),
      ).toBe('host\nnone');
      expect(await machine('prod-rabbitmq-1').execOrThrow('ip -4 -oneline address')).not.toContain('docker');
      expect(await machine('prod-rabbitmq-1').execOrThrow('ip route get 172.17.0.5')).toContain('dev eth0');
    });

    it('lose none of 10,000 confirmed messages when the power of one is cut', async () => {
      const leader = (await queue()).leader.replace('rabbit@', '');
      const cut = new Map([[2000, { mark: 'cut', act: () => machine(leader).powerOff() }]]);
      const published = await publish(connection(), 'orders', MESSAGES, cut);
      const consumed = await drain(connection(), 'orders', MESSAGES);
      const lost = published.confirmed.filter((id) => !consumed.has(id));
      const outage = published.outages.get('cut') ?? 0;
      console.log(
        `power of ${leader} cut: ${published.confirmed.length} confirmed, ${lost.length} lost, publisher waited ${outage.toFixed(0)} ms`,
      );
      expect(published.confirmed).toHaveLength(MESSAGES);
      expect(lost).toEqual([]);

      const before = await publish(connection(), 'orders', 100);
      expect(before.confirmed).toHaveLength(100);
      const booted = performance.now();
      await machine(leader).boot();
      await instances.ready([leader]);
      await allMembersOnline();
      console.log(`${leader} is back ${((performance.now() - booted) / 1000).toFixed(1)} s after its boot`);
      expect(
        await machine(leader).execOrThrow('findmnt --noheadings --output=SOURCE /var/lib/brokers/data'),
      ).toBe('/dev/vdb');
      expect((await drain(connection(), 'orders', 100)).size).toBe(100);
    });

    // This runs more than a minute before the next deploy, which must no longer report the crash as a cause.
    it('keep what a broker said and was when it crashed', async () => {
      const [name = ''] = BROKERS;
      await machine(name).execOrThrow('docker exec rabbitmq pkill -USR1 beam.smp');
      await eventually('another container', 60, async () =>
        (await machine(name).execOrThrow('docker logs rabbitmq 2>&1')).includes('Crash dump')
          ? undefined
          : true,
      );
      await instances.ready([name]);
      await allMembersOnline();
      const said = await machine(name).execOrThrow('journalctl --identifier=rabbitmq --output=cat');
      expect(said).toMatch(/Crash dump is being written to: \/var\/lib\/rabbitmq\/erl_crash.dump/);
      const dump = await machine(name).execOrThrow('head -c 30 /var/lib/brokers/data/data/erl_crash.dump');
      expect(dump).toMatch(/^=erl_crash_dump/);
    });

    it('confirm what is published to a stream, each of whose members runs, behind the rules of the cloud', async () => {
      await connection().queueDeclare({
        queue: 'log',
        durable: true,
        arguments: { 'x-queue-type': 'stream' },
      });
      expect((await publish(connection(), 'log', 100)).confirmed).toHaveLength(100);
      await instances.ready(BROKERS);
      const closed = await machine(BROKERS[0] ?? '').execOrThrow('iptables -w -S INPUT');
      expect(closed).toContain('-P INPUT DROP');
      expect(closed).not.toContain('--dport 15692');
    });

    it('are unhealthy while a member of a stream does not run', async () => {
      const rule = 'INPUT -p tcp --dport 6000:6500 -j DROP';
      const all = (script: string) => Promise.all(BROKERS.map((name) => machine(name).execOrThrow(script)));
      await all(`iptables -w -I ${rule}`);
      await connection().queueDeclare({
        queue: 'cut',
        durable: true,
        arguments: { 'x-queue-type': 'stream' },
      });
      const answers = await Promise.all(
        BROKERS.map((name) =>
          machine(name).exec('docker exec rabbitmq /opt/brokers/bin/rabbitmq-node ready'),
        ),
      );
      await all(`iptables -w -D ${rule}`);
      const told = answers.filter(({ code }) => code !== 0).map(({ output }) => output.trim());
      expect(told).toHaveLength(2);
      for (const sentence of told) expect(sentence).toContain('runs no member of the stream cut in vhost /');
      await instances.ready();
      await eventually('the stream is deleted', 30, () => connection().queueDelete('cut'));
    });

    it('stop RabbitMQ in order with its engine, start it with that, and keep its log', async () => {
      const [, name = ''] = BROKERS;
      const log = await stoppedWithEngine(machine(name), 'rabbitmq');
      await instances.ready([name]);
      expect(await log()).toContain("msg_store_persistent' is stopped");
      await allMembersOnline();
    });

    it('are not disturbed when the bootstrap is run again by hand', async () => {
      const id = "docker inspect --format='{{.Id}} {{.State.StartedAt}}' rabbitmq";
      const before = await machine('prod-rabbitmq-1').execOrThrow(id);
      await machine('prod-rabbitmq-1').execOrThrow('/opt/brokers/host/bootstrap');
      expect(await machine('prod-rabbitmq-1').execOrThrow(id)).toBe(before);
    });

    it('show no secret in a log, a process list, a unit or a container description', async () => {
      const seen = await machine('prod-rabbitmq-1').execOrThrow(
        [
          'ps -efww',
          'journalctl --no-pager --boot',
          'cat /var/log/cloud-init.log /var/log/cloud-init-output.log /etc/systemd/system/rabbitmq.service',
          'docker inspect rabbitmq',
          'docker logs rabbitmq 2>&1',
        ].join('; '),
      );
      expect(seen).toContain('rabbitmq-entrypoint');
      const cookie = await machine('prod-rabbitmq-1').execOrThrow('cat /etc/brokers/secrets/erlang-cookie');
      expect(cookie).toMatch(/^[0-9a-f]{64}$/);
      expect(seen).not.toContain(cookie);
      expect(seen).not.toContain(prod().outputs.administrator_password);
    });
  });
}
