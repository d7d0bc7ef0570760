import { describeScript, FakeNode } from './shell-table';

const RABBITMQ = [
  'check',
  'cli',
  'declared',
  'definitions-check',
  'eval',
  'fits',
  'node',
  'deploy-actions',
  'membership',
  'peers',
];
/** The folder of the new files, from the working directory. */
const STAGED = '../../../run/staged';
const NODE: FakeNode = {
  scripts: [...RABBITMQ.map((name) => `rabbitmq-${name}`), 'monitoring-check', 'proxy-reload'],
  fakes: 'check-fakes.sh',
  facts: {
    RABBITMQ_NODENAME: 'rabbit@a',
    '/etc/brokers/cluster': 'khepri\nrabbit@a\n',
    '/opt/brokers/bin/rabbitmq-release': 'home=. release=4.3.0',
    '/opt/brokers/bin/rabbitmq_loader': 'load',
    '/opt/brokers/bin/rabbitmq_vet': '',
    '/run/staged/etc/rabbitmq/conf.d/new.conf': '',
    '/var/lib/rabbitmq/.erlang.cookie': '',
  },
  watched: /^$/,
};
const KILLED = { tool_status: 137 };
/** `timeout` kills a tool that ignores its first signal. */
const HANGS = { ...KILLED, tool_seconds: 1000 };

describeScript(NODE, `rabbitmq-check 4.3 ${STAGED}`, [
  ['passes if Erlang accepts the files', {}, 0, ''],
  ['or if the image cannot check them', { tool_status: 127 }, 0, ''],
  ['fails if it is killed', KILLED, 137, ''],
  ['or runs out of time', HANGS, 124, '', 'did not finish'],
  ['or cannot allocate memory', { tool_status: 1 }, 1, '', 'did not finish'],
]);

describeScript(
  { ...NODE, facts: { ...NODE.facts, '/etc/rabbitmq/definitions.json': '"pattern"' } },
  "rabbitmq-definitions-check ''",
  [
    ['passes for a broker that is down', { ...KILLED, health_status: 1 }, 0, ''],
    ['or hangs', HANGS, 0, ''],
    ['fails if the query is killed', KILLED, 137, ''],
    ['also with TLS between the nodes', { ...KILLED, '/etc/rabbitmq/tls/node.pem': '' }, 137, ''],
    ['or if the health check is', { health_status: 137 }, 137, ''],
  ],
);

describeScript(NODE, 'rabbitmq-fits 1024 disk memory', [
  ['passes for a broker that hangs', HANGS, 0, ''],
  ['fails if the query is killed', KILLED, 137, ''],
]);

for (const command of [`proxy-reload --check ${STAGED}`, `monitoring-check vmalert -rule /rules ${STAGED}`]) {
  describeScript(NODE, command, [
    ['reports a rejection', { tool_status: 1 }, 1, '', 'rejects'],
    ['does not blame the file if it is killed', KILLED, 137, ''],
  ]);
}
