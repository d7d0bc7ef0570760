import { describeScript, FakeNode, ShellFacts, WAITS } from './shell-table';

const CONNECTION = '/dev/tcp/127.0.0.1/9102';
const SERVER: FakeNode = {
  scripts: ['backup-courier'],
  fakes: 'backup-fakes.sh',
  facts: {
    [CONNECTION]: '',
    '/etc/brokers/secrets/backup-link': 'secret',
    '/run/brokers/unapplied': '',
    '/var/lib/server/data': '',
  },
  watched: /held$/,
};
const RESTORING = { '/var/lib/server/restore/hold': '' };

/** The script overwrites the first line with its challenge, which is a UUID. */
const request = (proof: string): ShellFacts => ({
  [CONNECTION]: `${'-'.repeat(36)}\n${proof} challenge take\n`,
});

describeScript(SERVER, 'backup-courier restore run fake-server', [
  ['gives the data to a sidecar that knows the secret', request('keeper-secret'), WAITS, 'take'],
  ['not to another process', request('keeper-guess'), WAITS, ''],
  ["nor to one that repeats the server's own proof", request('courier-secret'), WAITS, ''],
]);

describeScript(SERVER, 'backup-courier restore start - fake-server start', [
  ['starts the server', {}, 0, 'start'],
  ['not on half-restored data', RESTORING, WAITS, '+held'],
]);

describeScript(SERVER, 'backup-courier restore is-held', [
  ['a waiting server is held', { ...RESTORING, '/run/brokers/held': '' }, 0, ''],
  ['one that still runs is not', RESTORING, 1, ''],
]);
