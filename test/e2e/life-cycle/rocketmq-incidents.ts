import { expect } from 'vitest';
import { LifeCycle } from '../contract/contract';
import { step } from '../contract/step';
import { readSetting, request, whichever } from '../rocketmq/servers';
import { kill } from './monitoring';
import { readDrift, revertAsPrinted } from './printed-drift';

const CONFIGURE = 25;

/** Declares the steps in which an operator changes RocketMQ during an incident. */
export function rocketMqIncidentSteps(life: LifeCycle): void {
  step('keeps a retention that was raised in an incident, until the code changes', async () => {
    const { cluster } = life;
    const readAll = (name: string) => Promise.all(cluster.servers.map((each) => readSetting(each, name)));
    await cluster.outputOf({ props: { retentionHours: 48 } });
    await cluster.underTraffic('a raised retention', async () => {
      const slave = await whichever(cluster.servers, 'slave of')(0);
      for (const broker of cluster.servers) await request(broker, CONFIGURE, {}, 'fileReservedTime=168');
      await request(slave, CONFIGURE, {}, 'diskMaxUsedSpaceRatio=88\ntransactionCheckMax=3');
      expect(await readDrift(cluster)).toContain('is 168, but the code declares 48');
      expect(await cluster.succeeds('repair')).toMatch(/changed transactionCheckMax .* from 3 to 15/);
      await kill(slave);
      expect(await cluster.outputOf({})).toContain('put this into the code: retentionHours: 168');
      expect(await readAll('fileReservedTime')).toEqual(['168', '168', '168']);

      await cluster.outputOf({ props: { retentionHours: 47 } });
      expect(await readAll('fileReservedTime')).toEqual(['47', '47', '47']);
      expect(await readSetting(slave, 'diskMaxUsedSpaceRatio')).toBe('88');
      await revertAsPrinted(cluster);
      await cluster.succeeds('status');
    });
  });
}
