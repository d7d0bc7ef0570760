import { readFileSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { Servers } from '../../simulator/lib';
import type { RenamedSettings } from '../../test/e2e/apps/renamed';
import { loseState } from '../../test/e2e/backup/saved';
import { Deployment } from '../../test/e2e/support/deployment';
import { ask } from '../../test/e2e/valkey/replication';

const FIRST = { platform: 'servers', cluster: 'cache', backup: 'backup' };
const CONTAINERS = "docker ps --format '{{.Names}} {{.ID}}' | sort";
const COPIED = { BROKERS_KEY_COPIED: 'backup/key' };

let servers: Servers;
let deployment: Deployment<RenamedSettings>;

async function tell(...command: readonly string[]): Promise<unknown> {
  const { password } = await deployment.outputs<{ password: string }>();
  // Only the primary accepts writes.
  return Promise.any(
    [11, 12, 13].map((last) =>
      ask({ host: servers.network.addressAt(last), port: 6379, username: 'app', password }, ...command),
    ),
  );
}

function onEach(script: string): Promise<readonly string[]> {
  return Promise.all(servers.machines.map((machine) => machine.must(script)));
}

function setVariables(variables: object = {}): void {
  deployment.environment = { HOME: deployment.directory, ...variables };
}

async function printedKey(): Promise<string> {
  const { code, stdout, output } = await deployment.brokers('backup', 'key');
  expect(code, output).toBe(0);
  return stdout;
}

beforeAll(async () => {
  servers = await Servers.start('e2e-renames', '172.25.47.0/24');
  const place = { machines: servers.logins, sshConfig: servers.sshConfig };
  // Nothing on this engine has this prefix, so the cleanup before a deploy removes no machine.
  deployment = new Deployment<RenamedSettings>(
    { prefix: 'e2e-elsewhere', servers: place, ...FIRST },
    'renamed',
  );
  setVariables();
  await deployment.mustApply();
  await tell('SET', 'kept', 'yes');
});

afterAll(async () => {
  await servers.remove();
  await deployment.remove();
});

it('ends the first deploy with the notice about the key, and warns of nothing', () => {
  expect(deployment.transcript).toMatch(/Apply complete[^]*Backups cannot be read without their key/);
  expect(deployment.transcript).not.toContain('(local-exec): Warning');
});

it('rejects renames and the loss of the key, and has nothing to do under the old names', async () => {
  const [containers, key] = [await onEach(CONTAINERS), await printedKey()];
  expect(key).toMatch(/^[0-9a-f]{64}\n$/);
  deployment.change({ platform: 'machines' });
  const { code, output } = await deployment.deploy();
  expect([code, output.replace(/[\s│]+/g, ' ')]).toEqual([
    1,
    expect.stringContaining('BROKERS_NEW=machines'),
  ]);
  expect(await deployment.errorOf({ ...FIRST, cluster: 'sessions' })).toContain('BROKERS_NEW=sessions');
  expect(await deployment.errorOf({ ...FIRST, backup: undefined })).toContain(
    'BROKERS_KEY_COPIED=backup/key',
  );
  expect(await printedKey()).toBe(key);
  deployment.change(FIRST);
  expect((await deployment.plan()).output).toContain('No changes.');
  expect(await onEach(CONTAINERS)).toEqual(containers);
});

it('prints the key while no host runs the service that has it', async () => {
  const key = await printedKey();
  await onEach('systemctl stop local.cache-*.backup.service');
  expect(await printedKey()).toBe(key);
  await onEach('systemctl start $(cd /etc/systemd/system && echo local.cache-*.backup.service)');
});

it('warns when the key of a renamed Backup does not open the target', async () => {
  expect(await deployment.brokers('backup', 'now')).toMatchObject({ code: 0 });
  setVariables(COPIED);
  expect(await deployment.outputOf({ backup: 'copies' })).toContain('Warning: the key does not open');
  setVariables({ BROKERS_KEY_COPIED: 'copies/key' });
  await deployment.outputOf({ backup: undefined });
  setVariables();
});

it('says that the destroy of another state removes nothing, and which of its secrets do not fit', async () => {
  const state = readFileSync(deployment.stateFile);
  loseState(deployment);
  expect(await deployment.errorOf({})).toContain('local was deployed here from another Terraform state');
  expect((await deployment.applyDestroy()).output).toContain('Warning: nothing was removed');
  await deployment.errorOf({});
  expect((await deployment.brokers('adopt', '--yes')).output).toMatch(
    /generates new ones: cache_user-passwords/,
  );
  writeFileSync(deployment.stateFile, state);
});

it('keeps the passwords when a platform is renamed on purpose, by way of adopt', async () => {
  const containers = await onEach(CONTAINERS);
  deployment.change({ platform: 'machines' });
  const { code, output } = await deployment.brokers('adopt');
  expect([code, output]).toEqual([0, expect.not.stringContaining('No host has')]);
  await deployment.mustApply();
  expect([await onEach(CONTAINERS), await tell('GET', 'kept')]).toEqual([containers, 'yes']);
});

it('says at the destroy and at the next deploy that the passwords change', async () => {
  const { code, output } = await deployment.applyDestroy();
  expect([code, output]).toEqual([
    0,
    expect.stringContaining('the data of cache stays, but the generated passwords do not'),
  ]);
  expect(await deployment.outputOf({})).toContain('cache starts on the data of an earlier deployment');
  expect(await tell('GET', 'kept')).toBe('yes');
});
