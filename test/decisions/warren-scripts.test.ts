import { describeScript, FakeNode, WAITS } from './shell-table';

const STANDBY: FakeNode = {
  scripts: ['warren-hand-back', 'warren-if-active', 'warren-store'],
  fakes: 'warren-fakes.sh',
  facts: {
    ACTIVE_HOST: 'active',
    '/etc/brokers/cluster': '',
    '/run/brokers/hand-back.waiting': '5\n',
    '/var/lib/rabbitmq/mnesia/.lock': '',
  },
  watched: /(holds-store|clean)$/,
};
const HOLDS = { '/run/brokers/holds-store': '' };

describeScript(STANDBY, 'warren-store', [
  ['a broker takes a free store', {}, 0, 'start, +holds-store'],
  ['it stands by while the folder is locked', { locked: 7 }, WAITS, '', 'standing by'],
  ['and while an earlier release locks the file', { locked: 8 }, WAITS, '', 'standing by'],
  ['it forgets that it had the store before a restart', { ...HOLDS, locked: 7 }, WAITS, '-holds-store'],
]);

describeScript(STANDBY, 'warren-if-active rabbitmq-eval check', [
  ['the host with the store runs the command', HOLDS, 0, 'active: check'],
  ['the standby skips it', { locked: 'mnesia$' }, 0, ''],
  ['also beside an earlier release', { locked: 'lock$' }, 0, ''],
  ['it fails while the store is free', {}, 1, '', 'no broker has the store'],
]);

const CLEAN = { '/run/brokers/hand-back.clean': '' };
const EMPTY = { '/run/brokers/hand-back.waiting': '0\n' };
const STARTS = 'active: add user, start shovels';
const STOPS = 'stop shovels, active: delete user';

describeScript(STANDBY, 'warren-hand-back', [
  ['moves the waiting messages, and removes its user', CLEAN, 0, `${STARTS}, ${STOPS}`, 'handed back'],
  ['does nothing without messages', { ...CLEAN, ...EMPTY }, 0, ''],
  ['nor while the active broker is down', { ...CLEAN, down: 'active' }, 0, ''],
  ['nor while its own broker is down', { down: '127.0.0.1' }, 0, ''],
  ['nor during another move', { locked: 8 }, 0, ''],
  ['cleans up after an interrupted move', EMPTY, 0, `${STOPS}, +clean`],
  [
    'starts no shovel without its user',
    { ...CLEAN, failing: 'active: add' },
    1,
    `active: add user, ${STOPS}`,
  ],
  [
    'stops when the active broker dies',
    { ...CLEAN, dies: 'active' },
    1,
    `${STARTS}, stop shovels`,
    '5 messages stay here',
  ],
]);
