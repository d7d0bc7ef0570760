import { describeScript, FakeNode } from './shell-table';

const BROKER: FakeNode = {
  scripts: ['rocketmq-recovery'],
  fakes: 'rocketmq-fakes.sh',
  facts: {
    ROLE: 'broker',
    BROKER_GROUP: 'broker-a',
    '/etc/brokers/cluster': '',
    '/var/lib/rocketmq/commitlog': '',
  },
  watched: /commitlog$/,
};

describeScript(BROKER, 'rocketmq-recovery plan >plan && head -n 1 plan >>../../../run/calls', [
  ['a healthy broker proposes nothing', {}, 0, ''],
  ['nor does a controller', { ROLE: 'controller', complaint: 'lead' }, 0, ''],
  ['a broker whose master is lost proposes to lead', { complaint: 'lead' }, 0, 'lead'],
  ['one that is ahead of its master proposes to discard', { complaint: 'discard' }, 0, 'discard'],
  ['one that the controllers have lost proposes to register', { complaint: 'readmit' }, 0, 'readmit'],
]);

describeScript(BROKER, 'rocketmq-recovery', [
  ['takes the confirmed step', { args: 'lead', complaint: 'lead' }, 0, 'lead --lose-messages'],
  ['and fails with it', { args: 'discard', failing: 'discard' }, 1, 'discard --lose-messages'],
]);

const RUNNING = '/run/rocketmq/proxy.json';

describeScript(
  { ...BROKER, scripts: ['rocketmq-restart-cause'] },
  'rocketmq-restart-cause >>../../../run/calls',
  [
    ['a proxy that has started without TLS must restart', { [RUNNING]: '{\n}\n' }, 0, 'TLS is turned on'],
    [
      'also with an interval of its own',
      { [RUNNING]: '{\n  "tlsCertWatchIntervalMs": 60000\n}\n' },
      0,
      'TLS is turned on',
    ],
    ['one with TLS reloads', { [RUNNING]: '{\n"tlsCertWatchIntervalMs":1000,\n}\n' }, 0, ''],
    ['one that is about to start needs no restart', {}, 0, ''],
  ],
);
