import { expect } from 'vitest';
import { eventually } from '../../../scripts/command';
import { describeLifeCycle } from '../contract/contract';
import { ServersSite } from '../contract/servers-site';
import { step } from '../contract/step';
import { loginOf } from '../contract/valkey';
import { unconsumedTraffic } from '../recovery/scenario';
import { ask } from '../valkey/replication';
import { cancelSteps } from './cancel';
import { differingImagesStep } from './differing-images';
import { imageUpdatesStep } from './image-updates';
import { plannedStopsStep } from './planned-stops';
import { rejectedChangeStep } from './rejected-change';
import { serversMonitoringStep } from './servers-monitoring';
import { statusCommandsStep } from './status-commands';

// Valkey is the lightest product. Using one proxy without a virtual IP saves three containers.
describeLifeCycle(
  'valkey',
  () => ServersSite.start('valkey', '172.25.21.0/24', ['docker', 'current-docker'], { hosts: 1 }),
  (life) => {
    const bootIds = (): Promise<string[]> =>
      Promise.all(
        life.site.servers.machines.map((each) => each.execOrThrow('cat /proc/sys/kernel/random/boot_id')),
      );

    step(
      'stays available during a power cut of a server, which comes back by itself, with nothing lost',
      async () => {
        const { servers } = life.site;
        const [traffic] = await unconsumedTraffic(life.cluster);
        // The first server has the only proxy.
        for (const machine of servers.machines.slice(-1)) {
          await machine.powerOff();
          await traffic.goesOn();
          const plan = await life.cluster.plan();
          expect(plan.code, plan.output).toBe(0);
          expect(plan.output).toMatch(/No changes\.[^]*The plan could not check all of \S+:\s+\S+-3: /);
          expect(await life.cluster.fails('versions')).toMatch(/Valkey +\d[^]*server on \S+-3\n +FAILED: /);
          await machine.boot();
          await servers.waitFor(machine);
        }
        await eventually('all serve', 180, () => life.cluster.succeeds('status'));
        expect(await traffic.stop()).toMatchObject({ lost: [] });
      },
    );

    step(
      "logs who ran the deploy and a command in each server's journal, without its arguments",
      async () => {
        await life.cluster.succeeds('cli', life.cluster.group, '--', 'valkey-cli', 'ECHO', 'confidential');
        for (const machine of life.site.servers.machines) {
          const journal = await machine.execOrThrow('journalctl --identifier=cdktf-brokers --output=cat');
          expect(journal).toMatch(/^user=\S+@\S+ command=deploy deployment=\S+ detail="roll out \S+-it"$/m);
          expect(journal).toMatch(/^user=\S+@\S+ command=cli deployment=\S+ detail="valkey-cli on \S+-it"$/m);
          expect(journal).not.toContain('confidential');
        }
      },
    );

    plannedStopsStep(life);

    statusCommandsStep(life);

    rejectedChangeStep(life, 'fewer databases', {
      prepare: async () => {
        const script = "redis.call('SELECT', 5) return redis.call('SET', 'kept', 1)";
        await ask(loginOf(await life.cluster.loginOf()), 'EVAL', script, '0');
      },
      rejected: { props: { settings: { databases: 2 } } },
      fixed: { props: {} },
      reason: 'database 5 has keys, and only 2 databases are declared: add databases: 6 to settings',
    });

    differingImagesStep(life);

    imageUpdatesStep(life);

    serversMonitoringStep(life);

    cancelSteps(life, async () => {
      const entries = life.site.servers.machines.map((each) =>
        each.execOrThrow("find /run/brokers-agent -name 'lock.*' -exec cat {} +"),
      );
      return (await Promise.all(entries)).join('\n');
    });

    step('reboots the server of one host by command, and says how to replace it', async () => {
      const [host, before] = [`${life.cluster.group}-3`, await bootIds()];
      expect(await life.cluster.fails('replace', host, '--yes')).toMatch(
        /checks have passed[^]*same position/,
      );
      await life.cluster.succeeds('reboot', host);
      expect((await bootIds()).map((id) => before.includes(id))).toEqual([true, true, false]);
    });

    step('reboots all servers in turn, with nothing lost', async () => {
      const before = await bootIds();
      const told = await life.cluster.underTraffic('a reboot', () => life.cluster.succeeds('reboot'));
      expect(told.match(/^\S+: (?:rebooting|is back)/gm)).toEqual(
        life.site.servers.logins.flatMap((login) => [`${login}: rebooting`, `${login}: is back`]),
      );
      expect(new Set([...before, ...(await bootIds())]).size).toBe(6);
      await life.cluster.expectEmptyPlan();
    });
  },
  { hasMonitoring: false },
);
