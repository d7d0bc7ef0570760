import { describe, expect, it } from 'vitest';
import { simulatedSettings } from '../../../simulator/lib';
import { BROKERS } from '../support/prod-settings';
import { EcsProd, inCluster, startedAnew } from './prod';
import { publishRelease } from './release';

const RELEASE = 'rabbitmq:4.3.8';
const [FIRST = '', SECOND = '', LAST = ''] = BROKERS;

/**
 * Tests of deploys that fail for a reason outside the stack. They must end in time and report that reason.
 */
export function describeFailingDeploys(prod: () => EcsProd): void {
  const named = (): { readonly images: object } => simulatedSettings(prod().registry, prod().images);
  const onMachine = (name: string, script: string): Promise<string> =>
    prod().machine(name).execOrThrow(script);

  describe('a deploy that runs into faults', () => {
    it('names the machine with a full disk and the one that reaches no registry, before anything stops', async () => {
      const { registry } = prod();
      await publishRelease(prod(), RELEASE);
      const before = await prod().uptimes();
      const size = (how: string): string => `mount -o remount,size=${how} /var/lib/docker`;
      const used = '"$(df --output=used -k /var/lib/docker | tail -n 1 | tr -d " ")"k';
      const unreached = `OUTPUT -d ${registry.endpoint.split(':')[0] ?? ''} -j REJECT`;
      await onMachine(FIRST, size(used));
      await onMachine(SECOND, `iptables -w -I ${unreached}`);
      const started = performance.now();
      const said = await prod().failingDeploy({ images: { ...named().images, rabbitmq: RELEASE } });
      console.log(
        `a full disk and no registry: told after ${((performance.now() - started) / 1000).toFixed(0)} s`,
      );
      await onMachine(FIRST, size('50%'));
      await onMachine(SECOND, `iptables -w -D ${unreached}`);
      expect(said).toMatch(new RegExp(`${FIRST}: (?:(?!${SECOND}).)*no space left on device`, 'i'));
      expect(said).toMatch(new RegExp(`${SECOND}: cannot fetch an image: .*(refused|no route|unreachable)`));
      expect(startedAnew(before, await prod().uptimes(), 'container')).toEqual([]);
    });

    it('names the program that is missing from a new image, before anything stops', async () => {
      const release = 'rabbitmq:4.3.9';
      await publishRelease(prod(), release, 'RUN rm /usr/bin/setpriv');
      const before = await prod().uptimes();
      const said = await prod().failingDeploy({ images: { ...named().images, rabbitmq: release } });
      expect(said).toContain(`${release} cannot be used for rabbitmq: it is missing setpriv of util-linux.`);
      expect(startedAnew(before, await prod().uptimes(), 'container')).toEqual([]);
    });

    it('names the broker whose packets are dropped; the next one starts its machine, which somebody has stopped meanwhile', async () => {
      const before = await prod().uptimes();
      const others = [FIRST, SECOND].map((name) => prod().instances.instance(name).address);
      const dropped = (how: string): string =>
        others.map((address) => `iptables -w ${how} INPUT -s ${address} -j DROP`).join('; ');
      await onMachine(LAST, dropped('-I'));
      const said = await prod().failingDeploy({
        images: named().images,
        ...inCluster({ heartbeatSeconds: 61, readyTimeoutSeconds: 30 }),
      });
      expect(said).toMatch(
        new RegExp(
          `${FIRST}: not stopped, because other hosts are not healthy after 30 s: .*${LAST} does not answer on port`,
        ),
      );
      expect(startedAnew(before, await prod().uptimes(), 'container')).toEqual([]);

      const { id } = prod().instances.instance(LAST);
      await prod().instances.stop(id);
      prod().provider.change('alicloud_instance', id, { status: 'Stopped' });
      const { output } = await prod().environments.status('prod');
      expect(output).toMatch(new RegExp(`${LAST} +unhealthy: its machine is stopped: deploy`));
      // The reboot removes the rules that drop packets.
      await prod().deploy(inCluster({ heartbeatSeconds: 60, readyTimeoutSeconds: 600 }));
      await prod().expectNoChanges();
    });
  });
}
