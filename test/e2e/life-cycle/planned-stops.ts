// Stops Valkey's units as the shutdown of a server does, without any command of ours.
import { expect } from 'vitest';
import { eventually } from '../../../scripts/command';
import { Machine } from '../../../simulator/lib';
import { LifeCycle } from '../contract/contract';
import { ServersSite } from '../contract/servers-site';
import { step } from '../contract/step';
import { unconsumedTraffic } from '../recovery/scenario';

const UNITS = '$(cd /etc/systemd/system && echo *-it-*.server.service *-it-*.sentinel.service)';
const LEADS = `docker exec "$(docker ps --quiet --filter 'name=-it-.*server$')" /opt/brokers/bin/valkey-node leads`;

async function listPrimaries(machines: readonly Machine[]): Promise<readonly Machine[]> {
  const answers = await Promise.all(machines.map((each) => each.execOrThrow(`${LEADS} && echo yes || :`)));
  return machines.filter((_, index) => answers[index] === 'yes');
}

export function plannedStopsStep(life: LifeCycle<ServersSite>): void {
  step('hands over when systemd stops the primary, and comes back after a stop of all servers', async () => {
    const { machines } = life.site.servers;
    const onEach = (chosen: readonly Machine[], line: string): Promise<string[]> =>
      Promise.all(chosen.map((each) => each.execOrThrow(line)));
    const start = async (chosen: readonly Machine[]): Promise<void> => {
      await onEach(chosen, `systemctl start ${UNITS}`);
      await eventually('all serve', 180, () => life.cluster.succeeds('status'));
    };
    const [traffic] = await unconsumedTraffic(life.cluster);
    const primaries = await listPrimaries(machines);
    const since = `--since=@${Math.floor(Date.now() / 1000)}`;
    await onEach(primaries, `systemctl stop ${UNITS}`);
    expect(await onEach(primaries, `journalctl ${since} --output=cat`)).toEqual([
      expect.stringContaining('has handed over to'),
    ]);
    await traffic.goesOn();
    await start(primaries);
    await onEach(machines, `systemctl stop ${UNITS}`);
    // A container that had to be killed leaves its unit failed.
    expect((await onEach(machines, `systemctl show -P Result ${UNITS}`)).join(' ')).toMatch(
      /^(success\s*)+$/,
    );
    await start(machines);
    await traffic.goesOn();
    expect(await traffic.stop()).toMatchObject({ lost: [] });
  });
}
