import { METRICS_USER, rulesOf } from '../../lib/valkey/user';
import { LOGIN, SERVER, useValkeyContainer } from './valkey-container';

const RULES = rulesOf('test', 'app', { keys: ['orders:*'] }).server.join(' ');
const { output } = useValkeyContainer('denials', ['valkey-warnings', 'valkey-discarded'], {
  '/etc/server.conf': [LOGIN, `user app on nopass ${RULES}`, `user ${METRICS_USER} on nopass`].join('\n'),
});

/** Sends `commands` as the user `app`, and returns the warnings. */
async function warnAfter(...commands: readonly string[]): Promise<string> {
  const input = ['ACL LOG RESET', 'AUTH app any', ...commands].join('\n');
  return output(`valkey-cli >/dev/null <<'END'\n${input}\nEND\nvalkey-warnings`);
}

beforeAll(() => output(SERVER));

describe('the warnings of a Valkey server', () => {
  it.each([
    [
      ['KEYS *', 'KEYS a'],
      /^user app was denied KEYS \(2 times, last \d+ s ago\)\. To allow it, append '\+keys'/,
    ],
    [['CONFIG GET dir'], /CONFIG GET \(once, .* Turn that call off in the client/],
    [['CLIENT LIST'], /CLIENT LIST .* append '\+client\|list'/],
    [['GET cart:1', 'GET cart:2'], /^[^\n]* GET on key cart:\* \(2 times.* 'cart:\*' to the user's keys\.$/],
    [['LPUSH celery 1'], /add 'celery' to/],
    [['GET userCache::1'], /add 'userCache:\*' to/],
    [['GET celery-task-meta-3fa85f64'], /add 'celery-task-meta-\*' to/],
    [['MULTI', 'PUBLISH news 1', 'EXEC'], /PUBLISH on channel news /],
    [[`EVAL "redis.call('PUBLISH', 'lock__channel:{a}', 1)" 0`], /'lock__channel:\*' to the user's channels/],
    [['PSUBSCRIBE news:a:*'], /exact pattern/],
    [['PUBLISH __sentinel__:hello 1'], /reserved for the sentinels/],
    [['GET ""'], /on key \(not shown\)/],
    [['GET client-info', 'GET count'], /key count \(once.*\n.*key client-info \(once/],
  ])('explain %j', async (commands, warning) => {
    expect(await warnAfter(...commands)).toMatch(warning);
  });

  it.each(['orders:*', '*'])('name the default commands of a user with the keys %s', async (pattern) => {
    const keys = [pattern];
    await output(
      `echo 'user app on >any ${rulesOf('test', 'app', { keys }).server.join(' ')}' >/etc/valkey/users.acl`,
    );
    const commands = /by default \['(.*)'\]/.exec(await warnAfter('SORT orders:1'))?.[1]?.split("', '") ?? [];
    expect(rulesOf('test', 'app', { keys, commands })).toEqual(rulesOf('test', 'app', { keys }));
  });

  it('show no value, id, password or control character', async () => {
    const warnings = await warnAfter(
      'SET session:x7Kq9 x7Kq9',
      'GET x7Kq9',
      'AUTH x7Kq9 app',
      'CONFIG SET requirepass x7Kq9',
      String.raw`GET "a.\x1b[2J\n\t\"$(id)\xff"`,
    );
    expect(warnings).toMatch(/^(?:user app was denied [ -~]+(?:\n|$)){4}$/);
    expect(warnings).not.toContain('x7Kq9');
  });

  it('show the five newest denials', async () => {
    const warnings = await warnAfter(...Array.from({ length: 12 }, (_, index) => `GET key${index}`));
    expect(warnings).toMatch(/^.* key11 (?:.*\n){5}ACL LOG has 7 other recent denials\.$/);
  });

  it('leave out the exporter, and old denials', async () => {
    expect(await warnAfter(`AUTH ${METRICS_USER} any`, 'SLOWLOG GET')).toBe('');
    await warnAfter('KEYS *');
    expect(
      await output('sleep 1.1; bash <(sed s/SECONDS=900/SECONDS=1/ /opt/brokers/bin/valkey-warnings)'),
    ).toBe('');
  });
});
