import { createSentinel } from '@redis/client';
import { expect } from 'vitest';
import { eventually, must } from '../../../scripts/command';
import { describeLifeCycle, LifeCycle } from '../contract/contract';
import { dockerSite } from '../contract/docker-site';
import { containerReplacementStep } from '../contract/routine';
import { IS_SOAK, soakStep, step } from '../contract/step';
import { loginOf } from '../contract/valkey';
import { apart, hold } from '../monitoring/faults';
import { ask, Login } from '../valkey/replication';
import { describeCut, expectTrueAdvice } from './advice';
import { backupSteps } from './backup';
import { growthStep } from './growth';
import { kill, monitoringSteps } from './monitoring';
import { recoveryStep } from './recovery';
import { unrelatedDriftSteps } from './unrelated-drift';
import { damageDatabases, defaultUserStep, expectDatabases, fillDatabases } from './valkey-databases';
import { incidentSteps } from './valkey-incidents';
import { lockedUserStep } from './valkey-locked-users';
import { protectionSteps } from './valkey-protection';

const [SERVER, SENTINEL] = [6380, 26_380];
const NETWORK = IS_SOAK ? '172.31.94' : '172.26.75';
const EXPORTER_USER = 'cdktf-brokers-metrics';
const HOSTS = [1, 2, 3];
let life: LifeCycle;

async function at(host: number, port = SERVER, user?: string): Promise<Login> {
  const address = (await life.cluster.addresses())[host - 1] ?? '';
  return { ...loginOf(await life.cluster.loginOf(user)), host: address, port };
}
const tell = async (host: number, line: string, port = SERVER): Promise<unknown> =>
  ask(await at(host, port), ...line.split(' '));
/** Sends a command to the primary through the HAProxy pair. */
const tellPrimary = (...command: string[]): Promise<unknown> =>
  eventually('the primary', 60, async () => ask(loginOf(await life.cluster.loginOf()), ...command));
const container = (host: number, service = 'server'): string => `${life.cluster.group}-${host}-${service}`;

/** Waits for one primary with its replicas. Resolves to the first three hosts, the primary first. */
function roles(replicas = 2): Promise<readonly [number, number, number]> {
  return eventually(`a primary of ${replicas} replicas`, 120, async () => {
    const states = await Promise.all(HOSTS.map((host) => tell(host, 'INFO replication')));
    const primary =
      states.findIndex((state) => String(state).match(/state=online/g)?.length === replicas) + 1;
    const [second = 0, third = 0] = HOSTS.filter((host) => host !== primary);
    return primary > 0 ? ([primary, second, third] as const) : undefined;
  });
}

/** Reads one field of `SENTINEL MASTER` from each sentinel. */
async function sentinelsTell(field: string): Promise<unknown[]> {
  const asked = (await life.cluster.addresses()).map((_, index) =>
    tell(index + 1, `SENTINEL MASTER ${life.cluster.group}`, SENTINEL),
  );
  return ((await Promise.all(asked)) as string[][]).map((fields) => fields[fields.indexOf(field) + 1]);
}

describeLifeCycle(
  'valkey',
  // The default of the previous release, which the soak tests deploy first, has no JSON logs.
  () => dockerSite('valkey', `${NETWORK}.0/24`, '9.1'),
  (given) => {
    life = given;
    containerReplacementStep(life);
    unrelatedDriftSteps(life);
    clientSteps();
    defaultUserStep(life, tellPrimary);
    settingsStep();
    adviceSteps();
    const servers = { tell, tellPrimary, roles };
    incidentSteps(life, servers);
    lockedUserStep(life, servers);
    protectionSteps(life, servers);
    growthStep(life, {
      props: { hosts: 5 },
      added: /-it-[45]/,
      whenGrown: async () => {
        expect(await sentinelsTell('quorum')).toEqual(Array(5).fill('3'));
        expect(await sentinelsTell('num-slaves')).toEqual(Array(5).fill('4'));
        await tell(5, 'CONFIG SET replica-priority 1');
        const told = HOSTS.map((host) =>
          must('docker', 'exec', container(host), '/opt/brokers/bin/valkey-node', 'before-stop'),
        );
        expect((await Promise.all(told)).join()).toContain(`handed over to ${life.cluster.group}-5`);
      },
      whenShrunk: async (told) => {
        expect(told).toMatch(/-5 has handed over to \S+-[123]/);
        for (const field of ['quorum', 'num-slaves', 'num-other-sentinels'])
          expect(await sentinelsTell(field)).toEqual(['2', '2', '2']);
      },
    });
    recoveryStep(life);
    const expectSaved = async (): Promise<void> => {
      expect(await tellPrimary('MGET', 'saved', 'later')).toEqual(['yes', null]);
      await expectDatabases(tellPrimary);
    };
    backupSteps(life, {
      fill: () => tellPrimary('SET', 'saved', 'yes').then(() => fillDatabases(tellPrimary)),
      verified:
        /keys without an expiry: ([1-9]\d*) restored, \1 recorded[^]*with an expiry: 2 restored, 2 rec/,
      isCheap: true,
      restoreAfterMistake: async (restore) => {
        await tellPrimary('RENAME', 'saved', 'later');
        await damageDatabases(tellPrimary);
        expect(await restore.asks()).toMatch(/all their keys are replaced.*Add --yes/);
        await restore.run().then(expectSaved);
        await restore.undo();
        expect(await tellPrimary('MGET', 'saved', 'later')).toEqual([null, 'yes']);
      },
      restoreIntoEmptyCluster: (restore) => restore.run().then(expectSaved),
    });
    alertSteps();
  },
);

function clientSteps(): void {
  step('works with a client that asks the sentinels, and has its write on three disks', async () => {
    const { host, username = '', password = '', ca = '' } = await at(2, SENTINEL, 'app');
    const options = { username, password, socket: { tls: true, ca } } as const;
    const client = createSentinel({
      name: life.cluster.group,
      sentinelRootNodes: [{ host, port: SENTINEL }],
      nodeAddressMap: (address) => {
        const [mapped = '', port] = address.split(':');
        return { host: mapped, port: port?.startsWith('26') === true ? SENTINEL : SERVER };
      },
      nodeClientOptions: options,
      sentinelClientOptions: options,
    });
    await client.connect();
    expect(await client.incr('orders:count').finally(() => client.destroy())).toBe(1);
    expect(await tellPrimary('WAITAOF', '1', '2', '0')).toEqual([1, 2]);
  });

  step('lets nobody in without credentials, and a user do only what is granted', async () => {
    for (const port of [SERVER, SENTINEL]) {
      const { host, ca = '' } = await at(1);
      await expect(ask({ host, port, ca }, 'PING')).rejects.toThrow('NOAUTH');
    }
    for (const line of ['GET other', 'FLUSHALL', 'CONFIG GET dir', 'PUBLISH other 1'])
      await expect(ask(await at(1, SERVER, 'app'), ...line.split(' '))).rejects.toThrow('NOPERM');
    const failOver = ask(await at(1, SENTINEL, 'app'), 'SENTINEL', 'FAILOVER', life.cluster.group);
    await expect(failOver).rejects.toThrow('NOPERM');
  });

  step(
    'keeps the writes of a script when all servers are killed, and a user that was made by hand',
    async () => {
      const [primary] = await roles();
      await tellPrimary(
        'EVAL',
        "redis.call('SET', KEYS[1], 'a') redis.call('APPEND', KEYS[1], 'b')",
        '1',
        'script',
      );
      await tell(2, 'ACL SETUSER stranger on >own +ping');
      await life.cluster.succeeds('restart', `${life.cluster.group}-2`);
      expect(await tell(2, 'ACL USERS')).toContain('stranger');
      const [before] = primary === 2 ? await roles() : [primary];
      for (const action of ['kill', 'start']) await must('docker', action, ...life.cluster.servers);
      expect((await roles())[0]).toBe(before);
      expect(await tellPrimary('GET', 'script')).toBe('ab');
      await eventually('all serve', 120, () => life.cluster.succeeds('status'));
    },
  );
}

function settingsStep(): void {
  step('rejects a misspelt setting, and sets and reverts others without a restart', async () => {
    const { site, cluster } = life;
    const services = HOSTS.flatMap((host) => [container(host), container(host, 'sentinel')]);
    const [before, [, backlog]] = [
      await site.restartsOf(services),
      (await tell(2, 'CONFIG GET tcp-backlog')) as string[],
    ];
    const propsWith = (more: object) => ({ settings: { 'tcp-backlog': Number(backlog), ...more } });
    expect(await cluster.errorOf({ props: propsWith({ maxclient: 5 }) })).toContain(
      "rejects 'maxclient 5' Bad",
    );
    const settings = { maxclients: '400', save: '900 1', 'maxmemory-policy': 'allkeys-lru' };
    await cluster.outputOf({ props: { ...propsWith(settings), downAfterMilliseconds: 6000 } });
    for (const entry of Object.entries(settings))
      expect(await tell(2, `CONFIG GET ${entry[0]}`)).toEqual(entry);
    expect(await sentinelsTell('down-after-milliseconds')).toEqual(['6000', '6000', '6000']);
    await cluster.outputOf({ props: {} });
    expect(await tell(2, 'CONFIG GET maxclients')).toEqual(['maxclients', '10000']);
    expect(await site.restartsOf(services)).toEqual(before);
  });
}

function adviceSteps(): void {
  const state = 'out of service';

  for (const policy of ['volatile-lru', 'noeviction'])
    step(`advises on a primary with ${policy} that is full of keys without an expiry`, async () => {
      const { cluster } = life;
      const limitTo = (maxmemory: string) => ({
        props: { settings: { 'tcp-backlog': backlog, 'maxmemory-policy': policy, maxmemory } },
      });
      const [, backlog] = (await tell(2, 'CONFIG GET tcp-backlog')) as string[];
      await cluster.outputOf(limitTo('16mb'));
      await expectTrueAdvice(cluster, {
        cause: 'maxmemory',
        state,
        inject: () => tellPrimary('SETRANGE', 'ballast', '20000000', 'x'),
        byHand: () => {
          cluster.change(limitTo('64mb'));
        },
      });
      await tellPrimary('DEL', 'ballast');
      await cluster.outputOf({ props: {} });
    });

  step('advises on writes that were stopped by hand', async () => {
    await tellPrimary('SETRANGE', 'ballast', '20000000', 'x');
    for (const [cause, line] of [
      ['maxmemory-lowered', 'CONFIG SET maxmemory 16mb'],
      ['drift', 'CONFIG SET min-replicas-to-write 3'],
    ] as const)
      await expectTrueAdvice(life.cluster, { cause, state, inject: () => tellPrimary(...line.split(' ')) });
    await tellPrimary('DEL', 'ballast');
  });

  step('advises on a replica that is cut off', async () => {
    const { cluster } = life;
    const [primary, second, third] = await roles();
    await expectTrueAdvice(cluster, describeCut(`${cluster.group}-${third}`, cluster.names(primary, second)));
  });
}

function alertSteps(): void {
  const watched = monitoringSteps(life, { groups: ['', '-proxy'], opensDashboard: true });
  const exporterUsers = async (): Promise<unknown[]> => {
    const asked = HOSTS.flatMap((host) => [SERVER, SENTINEL].map((port) => tell(host, 'ACL USERS', port)));
    return (await Promise.all(asked)).flat().filter((name) => name === EXPORTER_USER);
  };

  step("lets monitoring's user read neither data nor settings", async () => {
    await watched();
    expect(await exporterUsers()).toHaveLength(6);
    for (const line of ['GET a', 'CONFIG GET masterauth', 'SLOWLOG GET', 'EVAL return 0', 'MONITOR'])
      expect(await tell(1, `ACL DRYRUN ${EXPORTER_USER} ${line}`)).toContain('no permissions');
  });

  step(
    'fires alerts for a failing disk, and for a primary that is cut off beside its successor',
    async () => {
      const monitoring = await watched();
      const [primary, second, third] = await roles();
      const rewriteWith = async (mode: string): Promise<void> => {
        await must('docker', 'exec', container(second), 'chmod', mode, '/var/lib/valkey');
        await tell(second, 'BGREWRITEAOF');
      };
      await rewriteWith('a-w');
      expect((await monitoring.fires('DiskWritesFail')).labels['host']).toBe(life.cluster.names(second)[0]);
      await rewriteWith('u+w');
      await hold(apart(life.cluster.names(primary), life.cluster.names(second, third)));
      const { annotations } = await monitoring.fires('TwoPrimaries');
      expect(annotations['summary']).toBe('2 servers claim to be the primary');
    },
  );

  step('fires an alert for writes that were stopped by hand', async () => {
    const monitoring = await watched();
    const [primary] = await roles();
    await monitoring.calm();
    await tell(primary, 'CONFIG SET min-replicas-to-write 3');
    const { labels } = await monitoring.fires('WritesFail');
    expect(labels).toMatchObject({ cluster: life.cluster.group, role: 'outage' });
    await tell(primary, 'CONFIG SET min-replicas-to-write 1');
    await monitoring.calm();
  });

  step('fires alerts for a dead primary that the sentinels cannot replace', async () => {
    const [monitoring, { cluster }] = [await watched(), life];
    const [primary, second, third] = await roles();
    const killed = [container(primary), container(second, 'sentinel'), container(third, 'sentinel')];
    await kill(...killed);
    for (const name of ['SentinelsWithoutQuorum', 'NoPrimary'])
      expect((await monitoring.fires(name)).labels).toMatchObject({ cluster: cluster.group });
    await must('docker', 'start', ...killed);
  });

  step('fires an alert for a write that a failover has discarded', async () => {
    const [monitoring, { cluster }] = [await watched(), life];
    const [primary, second, third] = await roles();
    const heal = await hold(apart(cluster.names(primary), cluster.names(second, third)));
    await tell(primary, 'CONFIG SET min-replicas-to-write 0');
    await tell(primary, 'SET discarded yes');
    await tell(primary, 'CONFIG SET min-replicas-to-write 1');
    await monitoring.fires('TwoPrimaries');
    await heal();
    const { annotations } = await monitoring.fires('WritesDiscarded');
    expect(annotations['summary']).toBe(
      `A failover discarded writes that only ${cluster.group}-${primary} had: about 1`,
    );
    expect((await cluster.brokers('status')).output).toContain('discarded up to 1 write');
  });

  soakStep(
    'starts dead servers with restart, and dead proxies with repair, beside the sidecars of monitoring',
    async () => {
      const { cluster } = life;
      await watched();
      await eventually('all serve', 120, () => cluster.succeeds('status'));
      const [, second, third] = await roles();
      await kill(container(second), container(third));
      expect((await cluster.fails('status')).trimEnd()).toMatch(/npx cdktf-brokers repair local$/);
      const one = await cluster.fails('restart', `${cluster.group}-${third}`);
      expect(one).toContain(`${cluster.group} is not healthy:\n  ${cluster.group}-${second}, server: `);
      expect(await tell(third, 'PING')).toBe('PONG');
      await kill(container(third));
      await cluster.succeeds('restart', cluster.group);
      await kill(...cluster.names('proxy-1', 'proxy-2'), container(second, 'node-exporter'));
      expect((await cluster.fails('status')).trimEnd()).toMatch(/npx cdktf-brokers repair local$/);
      await cluster.succeeds('repair');
      expect(await tellPrimary('SET', 'recovered', 'yes')).toBe('OK');
    },
  );

  soakStep('loses its monitoring, the sidecars and their user, with nothing lost', async () => {
    const { cluster } = life;
    await watched();
    await cluster.underTraffic('no watch', () => cluster.outputOf({ isWatched: false }));
    expect(await exporterUsers()).toEqual([]);
    expect((await cluster.leftovers()).filter((name) => /exporter|guard|monitoring/.test(name))).toEqual([]);
  });
}
