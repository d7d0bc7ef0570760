import { setTimeout as sleep } from 'node:timers/promises';
import { eventually, must, run } from '../../scripts/command';
import { containers } from '../../test/e2e/support/containers';
import { Deployment } from '../../test/e2e/support/deployment';
import { frugalImages } from '../../test/e2e/support/test-images';

const PREFIX = 'e2e-files';
const BROKER = `${PREFIX}-rabbitmq-1`;
const deployment = new Deployment({
  prefix: PREFIX,
  subnet: '172.30.77.0/24',
  hosts: 1,
  frontEnd: 'none',
  rabbitmqImage: frugalImages().rabbitmq,
});

/** Runs `prlimit` on the broker's process. */
const prlimit = (options: string): Promise<string> =>
  must(
    'docker',
    ...['exec', '--user=rabbitmq', BROKER, 'sh', '-c'],
    `prlimit --pid "$(grep -l '^beam' /proc/[0-9]*/comm | cut -d / -f 3)" ${options}`,
  );
const limits = async (): Promise<string[]> =>
  (await prlimit('--nofile --raw --noheadings --output=SOFT,HARD')).split(' ');

beforeAll(() => deployment.mustApply());

afterAll(() => deployment.remove());

describe('a broker that an earlier release has started with 1,024 open files', () => {
  it('does not count as ready once it has run out of them', async () => {
    const reason = await eventually('the memory monitor ends', 60, async () => {
      // Leaves no file descriptor free. Clients that exhaust them instead would occasionally release one.
      await prlimit('--nofile=3:');
      await sleep(5000);
      await prlimit('--nofile=1024:');
      const { output } = await run('docker', ['exec', BROKER, '/opt/brokers/bin/rabbitmq-node', 'ready']);
      return output === '' ? undefined : output;
    });
    expect(reason).toContain('has lost its memory monitor, as after running out of open files: restart it');
  });

  it('restarts with the next roll-out, and only with that one', async () => {
    deployment.change({ queues: ['one'] });
    const { code, output } = await deployment.apply();
    expect(output).toContain(`${BROKER}: restarting (the limit of 1024 open files)`);
    expect(code).toBe(0);
    const [soft, hard] = await limits();
    expect(Number(soft)).toBeGreaterThanOrEqual(Math.min(Number(hard), 1_048_576));
    const before = await containers([BROKER]);
    deployment.change({ queues: ['one', 'two'] });
    await deployment.mustApply();
    expect(await containers([BROKER])).toEqual(before);
  });
});
