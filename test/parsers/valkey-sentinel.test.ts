import { made } from '../valkey/replication-fixture';
import { useValkeyContainer } from './valkey-container';

const SCRIPTS = ['acl', 'access', 'users', 'members'].map((name) => `valkey-${name}`);
const SENTINEL = 'REDISCLI_AUTH=any valkey-cli --user inner -p 26379';
const replication = made();
replication.valkey.addUser('app', { channels: ['*'] });
const aclOf = (role: 'server' | 'sentinel'): string =>
  replication.file(role, 'users.acl').replaceAll(/@@secret:[\w-]+@@/g, 'any');

const { output } = useValkeyContainer('sentinel', SCRIPTS, {
  '/etc/valkey/down-after': '5000\n',
  '/etc/valkey/failover-timeout': '5000\n',
  '/etc/valkey/valkey.conf': '',
  '/etc/valkey/users.acl': aclOf('server'),
  '/etc/valkey/sentinel-users.acl': aclOf('sentinel'),
  '/etc/server.conf': 'aclfile /run/valkey/users.acl\nmasteruser inner\nmasterauth any\n',
  '/etc/sentinel.conf': [
    'aclfile /etc/valkey/sentinel-users.acl',
    'sentinel monitor cache 127.0.0.1 6379 1',
    'sentinel down-after-milliseconds cache 5000',
    'sentinel auth-user cache inner',
    'sentinel auth-pass cache any',
    'sentinel known-sentinel cache 127.0.0.9 26378 0123456789012345678901234567890123456789',
    'sentinel known-replica cache 127.0.0.9 6378\n',
  ].join('\n'),
});

beforeAll(() =>
  output(`mkdir -p /run/valkey; cp /etc/valkey/users.acl /run/valkey
    valkey-server /etc/server.conf --daemonize yes; valkey-server /etc/sentinel.conf --sentinel --daemonize yes
    for port in 6379 26379; do until ${SENTINEL} -p $port ping; do sleep 0.1; done; done`),
);

describe("the scripts of a Valkey server, for its host's sentinel,", () => {
  it('report undeclared members and another quorum, and end both', async () => {
    await output(`${SENTINEL} sentinel set cache quorum 2`);
    const sentences = [
      'its sentinel counts the votes of sentinels that the code does not declare: 127.0.0.9:26378',
      'its sentinel lists replicas that the code does not declare: 127.0.0.9:6378',
      'the quorum of its sentinel is 2, but the code declares 1',
    ];
    expect(await output('valkey-members drift | cut -f 3')).toBe(sentences.join('\n'));
    expect((await output('valkey-members repair')).split('\n').sort()).toEqual(
      sentences.map((sentence) => `${sentence}: set back`),
    );
    expect(await output('valkey-members drift')).toBe('');
  });

  it('find no locked-out user among the rules that the library writes', async () => {
    expect(await output('valkey-users share; valkey-users drift')).toBe('');
  });

  it('report and restore a user that was deleted there', async () => {
    const before = await output(`${SENTINEL} acl getuser app`);
    expect(
      await output(`${SENTINEL} acl deluser app >/dev/null; valkey-users share; valkey-users drift`),
    ).toBe('locked\tapp\twas deleted on the sentinel');
    expect(await output('ONLY_USERS=app valkey-users restore; valkey-users drift')).toBe(
      'user app has its declared password and permissions again',
    );
    expect(await output(`${SENTINEL} acl getuser app`)).toBe(before);
  });
});
