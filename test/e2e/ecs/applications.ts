import { statfsSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { startCelery, startSpringAmqp } from '../applications/rabbitmq-frameworks';
import { expectSurvival } from '../applications/running-application';
import { EcsProd, inCluster, startedAnew } from './prod';

/** Tests of frameworks that declare their own queues on `prod`. */
export function describeApplications(prod: () => EcsProd): void {
  const connect = async (format: string): Promise<string> => {
    const { code, stdout, output } = await prod().environments.type(
      `npx cdktf-brokers connect prod prod-rabbitmq --user shop --as ${format}`,
    );
    expect(code, output).toBe(0);
    expect(stdout).toContain(prod().outputs.amqp_endpoint);
    return stdout;
  };

  describe('applications', () => {
    it('keep running through a deploy that restarts all brokers, and lose no confirmed message', async () => {
      await prod().deploy(inCluster({ applications: ['shop'] }));
      const before = await prod().uptimes();
      const applications = [
        await startCelery(await connect('uri')),
        await startSpringAmqp(await connect('spring')),
      ];
      await expectSurvival(applications, () => prod().deploy(inCluster({ settings: { channel_max: 512 } })));
      expect(startedAnew(before, await prod().uptimes(), 'container')).toEqual(prod().hosts);
    });

    it('are not blocked by the disk limit of a larger instance type', async () => {
      const before = await prod().uptimes();
      // The machines share this computer's disk, and the type needs more memory than that has free.
      const { bavail, bsize } = statfsSync('/');
      const size = 2 * Math.ceil((bavail * bsize) / 2 ** 34);
      const mib = size * 16_384;
      const error = await prod().failingDeploy({
        instanceType: `ecs.g8i.${size}xlarge`,
        ...inCluster({ memoryMiB: undefined }),
      });
      expect(error).toContain(`diskFreeLimit would rise to ${mib} MiB with ${mib} MiB of memory`);
      await prod().deploy({ instanceType: 'ecs.g8i.large', ...inCluster({ memoryMiB: 1024 }) });
      expect(await prod().uptimes()).toEqual(before);
    });
  });
}
