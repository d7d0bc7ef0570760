import { randomBytes } from 'node:crypto';
import { statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { eventually } from '../../scripts/command';
import { Machine, Servers } from '../../simulator/lib';
import type { WatchedServersSettings } from '../../test/e2e/apps/watched-servers';
import { S3Service } from '../../test/e2e/backup/s3-service';
import { Deployment } from '../../test/e2e/support/deployment';
import { MonitoringHost } from '../../test/e2e/monitoring/monitoring-host';
import { ask } from '../../test/e2e/valkey/replication';

const SUBNET = '172.25.10.0/24';
const FLOATING = '172.25.10.100';
const HOSTS = ['cache-1', 'cache-2', 'cache-3', 'front-1', 'front-2', 'monitoring-1', 'orders-1'];
const HOLDERS = `node_network_address_info{cluster="front",address="${FLOATING}"}`;
/** Random data, which does not compress. */
const LARGE = randomBytes(4_000_000).toString('base64');

let servers: Servers;
let s3: S3Service;
let watched: Deployment<WatchedServersSettings>;
let monitoring: MonitoringHost;
let unwatched: readonly string[];

/** Sends a command to the primary through the HAProxy pair. */
async function tell(...command: readonly string[]): Promise<unknown> {
  const { password } = await watched.outputs<{ password: string }>();
  const login = { host: FLOATING, port: 7379, username: 'app', password };
  return (await eventually('an answer of the primary', 60, async () => [await ask(login, ...command)]))[0];
}

async function type(line: string, ...more: readonly string[]): Promise<string> {
  const { code, output } = await watched.brokers(...line.split(' '), ...more);
  expect(code, output).toBe(0);
  return output;
}

/** Returns the machine of a host of `cache` or `front`. */
function machineOf(host: string): Machine {
  return servers.machines[Number(host.at(-1)) - 1] as Machine;
}

/** Lists the containers, units and folders of services on each machine. */
function installed(): Promise<readonly string[]> {
  const script = `docker ps --all --format '{{.Names}}' | sort
    ls -d /etc/systemd/system/local.* /etc/brokers/services/local/*/*/ /opt/brokers/services/local/*/*/`;
  return Promise.all(servers.machines.map((machine) => machine.must(script)));
}

async function hostsOf(expression: string): Promise<readonly string[]> {
  return (await monitoring.query(expression)).map(({ labels }) => labels['host'] ?? '').sort();
}

beforeAll(async () => {
  servers = await Servers.start('e2e-watched-servers', SUBNET);
  s3 = await S3Service.create(`${servers.network.addressAt(1)}:19000`);
  const platform = { machines: servers.logins, sshConfig: servers.sshConfig };
  // Nothing on this engine has this prefix, so the cleanup before a deploy removes no machine.
  const place = { prefix: 'e2e-elsewhere', subnet: SUBNET, floatingAddress: FLOATING };
  watched = new Deployment<WatchedServersSettings>(
    { ...place, platform, isWatched: false },
    'watched-servers',
  );
  monitoring = new MonitoringHost(watched);
  watched.environment = {
    TF_VAR_access_key_id: s3.accessKeyId,
    TF_VAR_secret_access_key: s3.secretAccessKey,
  };
  await watched.mustApply();
  await tell('MSET', 'kept', 'yes', 'large', LARGE);
  unwatched = await installed();
});

afterAll(async () => {
  await servers.remove();
  await s3.remove();
  await watched.remove();
});

describe('groups that share three servers', () => {
  it("keep RabbitMQ's streams off Valkey's port", async () => {
    expect(
      await type('cli orders -- rabbitmqctl eval', 'application:get_env(osiris, port_range).'),
    ).toContain('{14000,14500}');
  });

  it('get monitoring and backups while they run, and each host reports for itself', async () => {
    await watched.outputOf({ isWatched: true, target: '/var/backups/brokers' });
    await eventually('all node exporters', 120, async () => {
      expect(await hostsOf('up{service=""} == 1')).toEqual(HOSTS);
      expect(await hostsOf('brokers_service_running{service="backup"} == 1')).toEqual([
        ...HOSTS.slice(0, 3),
        'orders-1',
      ]);
      return true;
    });
    await monitoring.calm();
    await monitoring.expectHealthyOverview();
    expect(await tell('GET', 'kept')).toBe('yes');
    expect((await watched.plan()).output).toContain('No changes');
  });

  it('warn of a folder that the machines do not share', async () => {
    const told = await type('backup now');
    expect(told).toMatch(/cache: WARNING: .* missing on cache-\d, cache-\d/);
    expect(told).not.toContain('orders: WARNING');
    expect((await watched.brokers('backup', 'verify', '--only=orders')).output).toContain(
      'To verify, use Backup.oss or Backup.s3',
    );
  });

  it('save into a bucket, and restore from it', async () => {
    await watched.outputOf({ target: s3.url });
    expect(await type('backup now')).not.toContain('WARNING');
    await tell('SET', 'later', 'yes');
    await type('restore cache --yes');
    expect(await tell('MGET', 'kept', 'later')).toEqual(['yes', null]);
  });

  it("are verified on the deployer's engine", async () => {
    // The newest backup has the data from before the restore.
    expect(await type('backup verify --only=cache')).toContain(
      'keys without an expiry: 3 restored, 3 recorded',
    );
  });

  it('restore a file of several MB', async () => {
    const file = join(watched.directory, 'dump.rdb');
    const dump = `REDISCLI_AUTH=$(cat /etc/brokers/secrets/inner-password) valkey-cli --user inner --rdb /run/dump`;
    const inServer = (script: string) =>
      machineOf('cache-1').must(`docker exec local.cache-1.server sh -c '${script}'`);
    await inServer(dump);
    writeFileSync(file, await inServer('base64 /run/dump'), 'base64');
    expect(statSync(file).size).toBeGreaterThan(4_000_000);
    await tell('DEL', 'large');
    await type('restore cache --yes --from', file);
    expect((await tell('GET', 'large')) === LARGE).toBe(true);
  });

  it('report a killed proxy but none of its neighbours, and its address moves', async () => {
    await monitoring.calm();
    const [holder = ''] = await hostsOf(HOLDERS);
    const unit = `local.${holder}.proxy`;
    await machineOf(holder).must(`docker kill ${unit} && systemctl stop ${unit}.service`);
    await monitoring.fires('ServiceDown');
    expect(await monitoring.firing()).toMatchObject([{ labels: { host: holder, service: 'proxy' } }]);
    await eventually('the alert in Alertmanager', 60, async () => {
      expect((await watched.brokers('alerts')).output).toContain(`proxy on ${holder} is down`);
      return true;
    });
    expect(await hostsOf(HOLDERS)).toEqual([holder === 'front-1' ? 'front-2' : 'front-1']);
    expect(await tell('GET', 'kept')).toBe('yes');
    await machineOf(holder).must(`systemctl start ${unit}.service`);
  });

  it('lose monitoring and backups again, and keep their data', async () => {
    watched.environment = { ...watched.environment, BROKERS_KEY_COPIED: 'backup/key' };
    await watched.outputOf({ isWatched: false, target: undefined });
    expect(await installed()).toEqual(unwatched);
    expect(await tell('GET', 'kept')).toBe('yes');
    await type('status');
    expect((await watched.plan()).output).toContain('No changes');
  });
});
