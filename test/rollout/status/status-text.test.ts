import { HostStatus } from '../../../lib/rollout/agent/health/host-status';
import { statusText } from '../../../lib/rollout/status/status-text';

const BROKER: HostStatus = {
  host: 'rabbitmq-1',
  service: 'rabbitmq',
  since: new Date(2026, 11, 19, 2, 13, 44).toISOString(),
  description: 'RabbitMQ 4.3.6, leads 1 of 2 queues',
  configuration: '3f2a91bc',
  differing: [],
};

describe('the verbose text of a status', () => {
  it('has one line per host, in columns', () => {
    const other = { ...BROKER, host: 'rabbitmq-10', configuration: '77aa0011' };
    expect(
      statusText([{ name: 'rabbitmq', hosts: [BROKER, other] }], { isVerbose: true }).split('\n'),
    ).toEqual([
      'rabbitmq: 2 of 2 healthy',
      '  rabbitmq-1   healthy since 2026-12-19 02:13  RabbitMQ 4.3.6, leads 1 of 2 queues  files 3f2a91bc',
      '  rabbitmq-10  healthy since 2026-12-19 02:13  RabbitMQ 4.3.6, leads 1 of 2 queues  files 77aa0011',
    ]);
  });

  it('says why a host is unhealthy, and which files differ from the code', () => {
    const down = {
      host: 'rabbitmq-2',
      service: 'rabbitmq',
      problem: 'its machine is stopped: deploy',
      differing: [],
    };
    const changed = { ...BROKER, differing: ['/etc/brokers/delivered/0'] };
    expect(statusText([{ name: 'rabbitmq', hosts: [down, changed] }], { isVerbose: true })).toMatch(
      /rabbitmq-2 {2}unhealthy: its machine is stopped: deploy\n.* files 3f2a91bc, differing from the code: \/etc\/brokers\/delivered\/0$/,
    );
  });

  it('has memory and disk against their limits, and who must not stop', () => {
    const use = { memory: { usedMiB: 130, limitMiB: 1024 }, disk: { usedMiB: 20_480, limitMiB: 102_400 } };
    const needed = { ...BROKER, ...use, mayStop: false, neededFor: 'a member is not up' };
    const down = { ...BROKER, host: 'rabbitmq-2', problem: 'has exited' };
    const [headline, first] = statusText([{ name: 'rabbitmq', hosts: [needed, down] }], {
      isVerbose: true,
    }).split('\n');
    expect(headline).toBe('rabbitmq: 1 of 2 healthy, 1 must not stop');
    expect(first).toContain(
      'memory 130 MiB of 1 GiB, disk 20 GiB of 100 GiB, must not stop: a member is not up',
    );
  });

  it('counts a host by its servers, and sidecars apart', () => {
    const hosts = [BROKER, { ...BROKER, service: 'node-exporter', problem: 'has exited' }];
    expect(statusText([{ name: 'rabbitmq', hosts }], { isVerbose: true })).toMatch(
      /^rabbitmq: 1 of 1 healthy, 1 sidecar failing\n/,
    );
  });

  it('names the service where a host has several', () => {
    const hosts = ['page', 'store'].map((service) => ({ ...BROKER, service }));
    expect(statusText([{ name: 'two', hosts }], { isVerbose: true })).toMatch(
      /rabbitmq-1, page .*\n {2}rabbitmq-1, store /,
    );
  });
});

describe('the text of a status', () => {
  const killed = (host: string, service: string): HostStatus => ({
    ...{ host, service, differing: [] },
    problem: `container ${host}-${service} has exited (exit code 137)`,
  });
  const hosts = [
    BROKER,
    { ...BROKER, service: 'node-exporter' },
    killed('rabbitmq-2', 'rabbitmq'),
    killed('rabbitmq-2', 'node-exporter'),
    { ...BROKER, host: 'rabbitmq-3', problem: 'a long reason '.repeat(12) + 'ends here' },
  ];
  const lines = statusText(
    [
      { name: 'other', state: 'healthy', hosts: [] },
      { name: 'rabbitmq', state: 'out of service', outage: 'no majority', hosts },
    ],
    { advice: ['To start them: npx cdktf-brokers restart prod rabbitmq'] },
  ).split('\n');

  it('begins with the worst state, and ends with the next command', () => {
    expect(lines[0]).toBe('rabbitmq is out of service: no majority');
    expect(lines.at(-1)).toMatch(/restart prod rabbitmq$/);
  });

  it.each([
    [
      { uncheckedHosts: ['rabbitmq-1'] },
      'not checked for drift, because their files differ from the code: rabbitmq-1',
    ],
    [{ uncompared: 'no answer' }, 'cannot be compared with the code: no answer'],
  ])('does not say only healthy for %j', (change, reason) => {
    const text = statusText([{ name: 'rabbitmq', state: 'healthy', hosts: [BROKER], ...change }]);
    expect(text).toMatch(/^rabbitmq is healthy, but its members and durability settings were not checked\n/);
    expect(text).toContain(reason);
  });

  it('has one line for a host, and none for its sidecars', () => {
    expect(lines.filter((line) => /rabbitmq-[12]|node-exporter/.test(line))).toEqual([
      expect.stringMatching(/^ {2}rabbitmq-1 +healthy/),
      '  rabbitmq-2  unhealthy: all containers: exited (exit code 137)',
    ]);
  });

  it('fits 100 columns, and loses no part of a reason', () => {
    expect(lines.filter((line) => line.length > 100)).toEqual([]);
    expect(lines.join()).toContain('ends here');
  });
});
