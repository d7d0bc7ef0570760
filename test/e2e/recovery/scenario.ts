import { EventEmitter, once } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { eventually, run } from '../../../scripts/command';
import { stretched } from '../../../scripts/patience';
import type { ContractOutputs, ContractSettings } from '../apps/contract';
import type { Product } from '../contract/rows';
import { Deployment } from '../support/deployment';
import { Traffic } from '../traffic/traffic';
import { Hosts } from './hosts';
import { RecoveryRow } from './row';
import { RECOVERY_ROWS } from './rows';

/** Lets the last host notice that it is alone. */
const ALONE_MILLISECONDS = 8000;
/** Gives an empty host and a stale one the time to find each other. */
const LATE_MILLISECONDS = 20_000;
const RECOVERY_SECONDS = 240;

/** Hosts die in their declared order. So host 1 is stale, and hosts 2 and 3 have all that was acknowledged. */
const ROUNDS: readonly { readonly title: string; readonly emptied: number; readonly late?: number }[] = [
  { title: 'the disk of the host that died last', emptied: 3 },
  { title: 'the same disk, while the only full copy starts late', emptied: 3, late: 2 },
  { title: 'the disk of the second host, while the only full copy starts late', emptied: 2, late: 3 },
  { title: 'the disk of the host that died first', emptied: 1 },
];

/** Declares the tests in which hosts die one after another, a disk is emptied, and `status` is obeyed. */
export function testRecovery(product: Product, subnet: string): void {
  const prefix = `e2e-recovery-${product}`;
  const image = `${prefix}:brief`;
  let row: RecoveryRow;
  let deployment: Deployment<ContractSettings>;
  let hosts: Hosts;

  beforeAll(async () => {
    row = (await RECOVERY_ROWS[product]()).ROW;
    const settings = { prefix, subnet, product, users: ['app'], value: row.value };
    deployment = new Deployment<ContractSettings>(settings, 'recovery');
    deployment.change({ images: await row.images(image) });
    await deployment.mustApply();
    hosts = await Hosts.of(deployment.directory, `${prefix}-it`);
  });

  afterAll(async () => {
    await deployment.remove();
    // Not every row builds one.
    await run('docker', ['rmi', image]);
  });

  it.for(ROUNDS)('loses nothing with $title', async ({ emptied, late }, { onTestFinished }) => {
    const { endpoint, passwords } = await deployment.outputs<ContractOutputs>();
    const events = new EventEmitter();
    const login = { endpoint, user: 'app', password: passwords['app'] ?? '' };
    const client = row.client(login, once(events, 'recovered'));
    onTestFinished(() => client.close());
    const traffic = await Traffic.start(client);
    await traffic.goesOn();
    await killInTurn(hosts, traffic);

    const nameOf = (number: number): string => hosts.names[number - 1] ?? '';
    await hosts.emptyDisk(nameOf(emptied));
    if (late !== undefined) {
      await hosts.start(hosts.names.filter((name) => name !== nameOf(late)));
      await pause(stretched(LATE_MILLISECONDS));
      await hosts.followAdvice();
    }
    await hosts.start(hosts.names);
    await hosts.recover(RECOVERY_SECONDS);

    events.emit('recovered');
    const { acknowledged, lost } = await traffic.stop();
    const followed = hosts.followed.splice(0).join('\n');
    console.log(`${product}: ${acknowledged} acknowledged, ${lost.length} lost\n${followed}`);
    expect(lost, followed).toEqual([]);
    await eventually(
      'the emptied host has the id again',
      30,
      async () => (await hosts.clusterIds()).length === 1 || undefined,
    );
  });

  it('does not start empty after the loss of all disks, until it is told to', async () => {
    const command = `BROKERS_START_EMPTY=${prefix}-it npx cdktf deploy local`;
    const [before] = await hosts.clusterIds();
    await hosts.kill(...hosts.names);
    for (const name of hosts.names) await hosts.emptyDisk(name);
    await hosts.start(hosts.names);
    await eventually('status names the command', RECOVERY_SECONDS, async () => {
      const { code, output } = await deployment.brokers('status');
      expect([code, output]).toEqual([1, expect.stringContaining(command)]);
      return true;
    });
    expect(await deployment.refusalOf({})).toMatch(
      new RegExp(`all data of this cluster is gone.*${command}`),
    );

    deployment.environment = { BROKERS_START_EMPTY: `${prefix}-it` };
    expect(await deployment.toldOf({})).toContain('starts empty, with a new id');
    deployment.environment = {};
    expect(await deployment.brokers('status')).toMatchObject({ code: 0 });
    expect((await deployment.plan()).output).toContain('No changes.');
    const after = await hosts.clusterIds();
    expect(after).toEqual([expect.stringMatching(/^[0-9a-f]{32} bootstrapped$/)]);
    expect(after).not.toContain(before);
  });
}

async function killInTurn(hosts: Hosts, traffic: Traffic): Promise<void> {
  const [first = '', second = '', third = ''] = hosts.names;
  await hosts.kill(first);
  await traffic.goesOn();
  await hosts.kill(second);
  await pause(stretched(ALONE_MILLISECONDS));
  await hosts.kill(third);
}
