import { expect } from 'vitest';
import { eventually, must } from '../../../scripts/command';
import type { LifeCycle } from '../contract/contract';
import { step } from '../contract/step';
import { loginOf } from '../contract/valkey';
import { ask } from '../valkey/replication';

const TLS_PORT = 6380;

/** Runs `rotate` and `replace` on Valkey, whose HAProxy pair is the other group. */
export function unrelatedDriftSteps(life: LifeCycle): void {
  const tellAll = async (line: string): Promise<unknown[]> => {
    const login = { ...loginOf(await life.cluster.loginOf()), port: TLS_PORT };
    return Promise.all(
      (await life.cluster.addresses()).map((host) => ask({ ...login, host }, ...line.split(' '))),
    );
  };
  const readAll = async (setting: string): Promise<unknown[]> =>
    ((await tellAll(`CONFIG GET ${setting}`)) as string[][]).map(([, value]) => value);

  step('in an incident, rotate reverts other drift only with --with-changes', async () => {
    const { cluster } = life;
    await tellAll('CONFIG SET appendfsync everysec');
    expect(await cluster.succeeds('rotate', 'statistics-password', '--yes')).toMatch(
      /left as it is:\n.*appendfsync is everysec/,
    );
    expect(await cluster.fails('rotate', 'administrator-password', '--yes')).toMatch(
      /could also revert this drift:\n.*appendfsync is everysec/,
    );
    expect(await readAll('appendfsync')).toEqual(Array(3).fill('everysec'));
    await cluster.succeeds('rotate', 'administrator-password', '--yes', '--with-changes');
    expect(await readAll('appendfsync')).toEqual(Array(3).fill('always'));
  });

  step('in an incident, rotate and replace work beside a kept value and a stopped proxy', async () => {
    const { cluster } = life;
    const [proxy = '', host = '', server = ''] = cluster.names('proxy-2', 3, '3-server');
    const [declared] = await readAll('maxmemory');
    const raised = String(Number(declared) + 2 ** 20);
    await tellAll(`CONFIG SET maxmemory ${raised}`);
    expect((await cluster.plan()).output).toMatch(/No changes\..*maxmemory.*includes no change for this/s);
    await must('docker', 'stop', proxy);
    await tellAll('ACL SETUSER app resetpass >first-aid');
    expect(await cluster.succeeds('rotate', 'app-password', '--yes')).toMatch(/left as it is:\n.*maxmemory/);
    await cluster.underTraffic('the replacement of a dead host', async () => {
      await must('docker', 'rm', '--force', server);
      await cluster.succeeds('replace', host, '--yes');
    });
    expect((await readAll('maxmemory')).slice(0, 2)).toEqual([raised, raised]);
    expect(await must('docker', 'inspect', '--format={{.State.Status}}', proxy)).toBe('exited');
    await tellAll(`CONFIG SET maxmemory ${String(declared)}`);
    await must('docker', 'start', proxy);
    await eventually('a healthy cluster', 120, () => cluster.succeeds('status'));
    await cluster.expectEmptyPlan();
  });
}
