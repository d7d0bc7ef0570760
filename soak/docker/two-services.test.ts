import { createConnection } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { must } from '../../scripts/command';
import { Deployment } from '../../test/e2e/support/deployment';
import { NEIGHBOUR, PAGE_PORT } from '../../test/e2e/support/two-services';
import { takeAway } from '../../test/e2e/support/take-away';
import type { ServicesSettings } from '../../test/e2e/apps/services';

const PREFIX = 'e2e-sv';
const HOSTS = [`${PREFIX}-two-1`, `${PREFIX}-two-2`] as const;
const deployment = new Deployment<ServicesSettings>(
  { prefix: PREFIX, greeting: 'hello', group: 'two' },
  'services',
);
let addresses: readonly string[];

/** Returns what the `page` service of a host sends to a client that connects. */
function page(host: number): Promise<string> {
  return text(createConnection({ host: addresses[host] ?? '', port: PAGE_PORT, timeout: 5000 }));
}

/** When the containers of a host were started, by service. */
async function started(host: string): Promise<Readonly<Record<string, string>>> {
  const format = '{{.Id}} {{.State.StartedAt}}';
  const entries = ['page', 'store'].map(
    async (name) => [name, await must('docker', 'inspect', '--format', format, `${host}-${name}`)] as const,
  );
  return Object.fromEntries(await Promise.all(entries));
}

beforeAll(async () => {
  await deployment.mustApply();
  addresses = (await deployment.outputs<{ addresses: readonly string[] }>()).addresses;
});

afterAll(() => takeAway(deployment));

describe('a host with two services on an engine', () => {
  it('has one address for both, which see each other on it', async () => {
    expect(await page(0)).toMatch(/^hello [0-9a-f]{64}\n$/);
    for (const host of HOSTS) {
      const mode = await must(
        'docker',
        'inspect',
        '--format',
        '{{.HostConfig.NetworkMode}}',
        `${host}-page`,
        `${host}-store`,
      );
      const holder = await must('docker', 'inspect', '--format', '{{.Id}}', host);
      expect(mode.split('\n')).toEqual([`container:${holder}`, `container:${holder}`]);
      // Connect from the store's container to the page through the loopback address, as on a machine.
      const asked = 'exec 3<>/dev/tcp/127.0.0.1/8000 && head -n 1 <&3';
      expect(await must('docker', 'exec', `${host}-store`, 'bash', '-c', asked)).toMatch(/^hello /);
      expect(await must('docker', 'exec', `${host}-store`, 'getent', 'hosts', NEIGHBOUR.name)).toContain(
        NEIGHBOUR.address,
      );
    }
    expect((await deployment.plan()).output).toContain('No changes.');
  });

  it('gets a changed file of one service, and the other one is left alone', async () => {
    const before = await Promise.all(HOSTS.map(started));
    deployment.change({ greeting: 'goodbye' });
    await deployment.mustApply();
    expect(await page(0)).toMatch(/^goodbye /);
    expect(await page(1)).toMatch(/^goodbye /);
    const after = await Promise.all(HOSTS.map(started));
    expect(after).toEqual(before);
  });

  it('is whole again after a container of it was removed by hand, with its data', async () => {
    await must('docker', 'rm', '--force', '--volumes', `${HOSTS[0]}-store`);
    const others = await started(HOSTS[1]);
    expect((await deployment.plan()).output).toMatch(/roll-out.*must be.*replaced/);
    await deployment.mustApply();
    const starts = await must(
      'docker',
      'exec',
      `${HOSTS[0]}-store`,
      'grep',
      '-c',
      'started',
      '/var/lib/store/starts',
    );
    expect(starts).toBe('2');
    expect(await started(HOSTS[1])).toEqual(others);
    expect((await deployment.plan()).output).toContain('No changes.');
  });

  it('is whole again after the container that holds its address was removed', async () => {
    await must('docker', 'rm', '--force', '--volumes', HOSTS[0]);
    await deployment.mustApply();
    expect(await page(0)).toMatch(/^goodbye /);
    expect((await deployment.plan()).output).toContain('No changes.');
  });

  it('goes with all that it had when the stack has its group no more, before another one takes its address', async () => {
    deployment.change({ group: 'renamed' });
    deployment.environment = { ...deployment.environment, BROKERS_NEW: `${PREFIX}-renamed` };
    const { code, output } = await deployment.apply();
    expect(code, output).toBe(0);
    expect(output).toContain(`${PREFIX}-two: removing its containers, because it is no longer declared`);
    expect((await deployment.leftovers()).filter((name) => name.includes('-two'))).toEqual([]);
    const outputs = await deployment.outputs<{ addresses: readonly string[] }>();
    expect(outputs.addresses).toEqual(addresses);
    expect(await page(0)).toMatch(/^goodbye /);
    expect((await deployment.plan()).output).toContain('No changes.');
  });
});
