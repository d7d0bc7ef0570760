import { describeScript, FakeNode } from './shell-table';

const DECLARED = '/etc/rabbitmq/shared-machine-limits.conf';
const NODE: FakeNode = {
  scripts: ['rabbitmq-share'],
  fakes: 'check-fakes.sh',
  facts: {
    MACHINE_MEMORY_MIB: 8000,
    '/var/lib/rabbitmq/.erlang.cookie': '',
    '/etc/rabbitmq/conf.d/own.conf': '',
  },
  watched: /zz-13-share\.conf$/,
};
const declare = (shares: number): Record<string, string> => ({
  [DECLARED]: `LOG_KEY=wal\nLOG_DIVISOR=16\nMEMORY_RESERVED_MIB=1600\nMEMORY_SHARES=${shares}\n`,
});

describeScript(NODE, 'rabbitmq-share memory', [
  [
    'divides what the others leave',
    { MEMORY_RESERVED_MIB: 2000, MEMORY_SHARES: 4, ...declare(1) },
    0,
    '',
    '1500',
  ],
  ['has a minimum', { MEMORY_RESERVED_MIB: 9000, MEMORY_SHARES: 3 }, 0, '', '384'],
]);

describeScript(NODE, 'rabbitmq-share log-bytes', [
  ['is a sixteenth of the share', declare(4), 0, '', String(100 * 2 ** 20)],
  [
    "is at most RabbitMQ's default",
    { ...declare(1), MACHINE_MEMORY_MIB: 64_000 },
    0,
    '',
    String(512 * 2 ** 20),
  ],
]);

describeScript(NODE, 'rabbitmq-share install', [
  ['writes the settings', declare(3), 0, '+zz-13-share.conf'],
  ['but none on a machine without other hosts', {}, 0, ''],
]);
