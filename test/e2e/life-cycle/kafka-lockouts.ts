import { expect } from 'vitest';
import { must } from '../../../scripts/command';
import { LifeCycle } from '../contract/contract';
import { loginOf } from '../contract/kafka';
import { step } from '../contract/step';
import { kafkaTool } from '../kafka/administration';
import { runPrinted } from './degraded';
import { printDrift } from './printed-drift';

const CHANGES = {
  deleted: 'was deleted',
  changed: 'was given another password',
  stripped: 'was stripped of Write on topic orders',
  denied: 'was denied All on topic * and was limited to producer_byte_rate=1',
};

export function declareLockoutStep(life: LifeCycle): void {
  const tool = async (name: string, line: string): Promise<string> =>
    kafkaTool(loginOf(await life.cluster.loginOf()), name, ...line.split(' '));

  step('protection: keeps users locked out in a deploy, until a printed command restores one', async () => {
    const { cluster } = life;
    const { row, settings } = cluster;
    const users = [...settings.users, ...Object.keys(CHANGES)];
    const errorOf = async (user: string) => row.errorOf(await cluster.loginOf(user));
    const widen = () =>
      tool('AclCommand', '--add --allow-principal User:changed --operation All --topic wide');
    await cluster.outputOf({ users });
    const leaked = await cluster.loginOf('deleted');
    await tool('ConfigCommand', '--alter --user deleted --delete-config SCRAM-SHA-512');
    await tool('ConfigCommand', '--alter --user changed --add-config SCRAM-SHA-512=[password=by-hand]');
    await tool(
      'AclCommand',
      '--remove --force --allow-principal User:stripped --operation Write --topic orders',
    );
    await tool('AclCommand', '--add --deny-principal User:denied --operation All --topic *');
    await tool('ConfigCommand', '--alter --user denied --add-config producer_byte_rate=1');
    await widen();

    // The container that has applied the users is replaced.
    await must('docker', 'rm', '--force', ...cluster.names('1-broker'));
    const deployed = await cluster.outputOf({ users: [...users, 'unrelated'] });
    expect(deployed).toContain('user deleted was deleted by hand');
    expect(await tool('AclCommand', '--list')).not.toContain('name=wide');
    for (const user of ['deleted', 'changed']) expect(await errorOf(user)).toMatch(row.wrongPassword);
    for (const user of ['stripped', 'denied']) expect(await errorOf(user)).toMatch(/AuthorizationException/);
    const status = await printDrift(cluster);
    for (const [user, change] of Object.entries(CHANGES))
      expect(status.replace(/\s+/g, ' ')).toContain(`user ${user} ${change} by hand`);

    await widen();
    await runPrinted(cluster, status, String.raw`rotate \S+ \S*deleted`);
    expect([await errorOf('deleted'), await row.errorOf(leaked)]).toEqual([
      undefined,
      expect.stringMatching(row.wrongPassword),
    ]);
    await runPrinted(cluster, status, String.raw`repair \S+ --user denied`);
    expect(await errorOf('denied')).toBeUndefined();
    const left = await printDrift(cluster);
    expect(left.match(/user \w+(?= was)/g)).toEqual(['user changed', 'user stripped']);
    expect(left).toContain('on topic wide is not declared');

    await cluster.outputOf({ users: settings.users });
    expect(await tool('AclCommand', '--list')).not.toMatch(/changed|stripped/);
  });
}
