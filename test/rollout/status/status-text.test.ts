import { HostStatus } from '../../../lib/rollout/agent/host-status';
import { statusText } from '../../../lib/rollout/status/status-text';

const BROKER: HostStatus = {
  host: 'rabbitmq-1',
  service: 'rabbitmq',
  since: new Date(2026, 11, 19, 2, 13, 44).toISOString(),
  description: 'RabbitMQ 4.3.6, leads 1 of 2 queues',
  configuration: '3f2a91bc',
  differing: [],
};

describe('the text of a status', () => {
  it('has one line a host, in columns', () => {
    const other = { ...BROKER, host: 'rabbitmq-10', configuration: '77aa0011' };
    expect(statusText([{ name: 'rabbitmq', hosts: [BROKER, other] }]).split('\n')).toEqual([
      'rabbitmq',
      '  rabbitmq-1   serves since 2026-12-19 02:13  RabbitMQ 4.3.6, leads 1 of 2 queues  files 3f2a91bc',
      '  rabbitmq-10  serves since 2026-12-19 02:13  RabbitMQ 4.3.6, leads 1 of 2 queues  files 77aa0011',
    ]);
  });

  it('says why one does not serve, and which files are not as declared', () => {
    const down = {
      host: 'rabbitmq-2',
      service: 'rabbitmq',
      problem: 'its machine is stopped: deploy',
      differing: [],
    };
    const changed = { ...BROKER, differing: ['/etc/brokers/delivered/0'] };
    expect(statusText([{ name: 'rabbitmq', hosts: [down, changed] }])).toMatch(
      /rabbitmq-2 {2}does not serve: its machine is stopped: deploy\n.* files 3f2a91bc, not as declared: \/etc\/brokers\/delivered\/0$/,
    );
  });

  it('names the service where a host has several', () => {
    const hosts = ['page', 'store'].map((service) => ({ ...BROKER, service }));
    expect(statusText([{ name: 'two', hosts }])).toMatch(/rabbitmq-1, page .*\n {2}rabbitmq-1, store /);
  });
});
