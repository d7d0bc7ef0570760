import { useValkeyContainer } from './valkey-container';

const CONF = '/etc/valkey/valkey.conf';
const { output } = useValkeyContainer('drift', ['valkey-node', 'valkey-declared', 'valkey-trial'], {
  '/etc/valkey/limits': '16777216 16 yes\n',
  '/etc/users.acl': [
    'user default on nopass ~* &* +@all',
    'user inner on >any ~* &* +@all',
    'user app on >de$c*lared ~orders:* +get\n',
  ].join('\n'),
  '/etc/server.conf': [
    'dir /var/lib/valkey',
    'aclfile /run/valkey/users.acl',
    'enable-debug-command yes',
    'maxmemory 16mb',
    'maxmemory-policy allkeys-lru',
    'maxclients 100\n',
  ].join('\n'),
});

beforeEach(() =>
  output(`valkey-cli shutdown nosave || true; rm -rf /run/valkey /var/lib/valkey/*
    mkdir -p /run/valkey /var/lib/valkey; cp /etc/server.conf ${CONF}
    tee /{etc,run}/valkey/users.acl </etc/users.acl; valkey-declared remember
    valkey-server ${CONF} --daemonize yes; until valkey-cli ping; do sleep 0.1; done`),
);

describe.each([
  ['maxmemory', '64mb', '16mb'],
  ['maxmemory', '0', '16mb'],
  ['maxmemory-policy', 'noeviction', 'allkeys-lru'],
])('a Valkey server whose %s was set to %s by hand', (name, running, declared) => {
  const revert = `valkey-cli -h 127.0.0.1 config set ${name} ${declared}`;
  const code = `'${name}': '${running}' (in settings)`;
  const kept = ['kept', name, running, declared, code, revert, 'delete data'].join('\t');
  beforeEach(() =>
    output(`valkey-cli config set ${name} ${running}; valkey-cli debug populate 300 k 100000`),
  );

  it('keeps its keys through a repair and a reload', async () => {
    await output('valkey-cli config set maxclients 50');
    expect(await output('valkey-declared repair')).toBe(
      'maxclients is 50, but the code declares 100: set back',
    );
    await output(`echo 'hz 20' >>${CONF}; valkey-declared reload`);
    expect(await output('valkey-declared drift; valkey-cli dbsize')).toBe(`${kept}\n300`);
    expect(await output(`${revert}; valkey-declared drift`)).toBe('OK');
  });

  it('may restart only once the code has that value', async () => {
    expect(await output('valkey-node lost-by-restart')).toBe(kept);
    await output(`mkdir -p /new/etc/valkey; sed 's/^${name} .*/${name} ${running}/' ${CONF} >/new${CONF}`);
    expect(await output('STAGED_FILES=/new valkey-node lost-by-restart')).toBe('');
    await output(`cp /new${CONF} ${CONF}; valkey-declared reload`);
    expect(await output('valkey-declared drift; valkey-cli dbsize')).toBe('300');
    const read = `source valkey-common; source valkey-kept; format_value "$(get_deployed 127.0.0.1 ${name})"`;
    expect(await output(read)).toBe(running);
  });
});

describe('a Valkey user that was changed by hand', () => {
  const NEW_PASSWORD = "setuser app resetpass '>other'";

  it.each([
    [NEW_PASSWORD, /^password\tuser app$/],
    ["setuser app '>other'", /^user app accepts a password that the code does not declare/],
    ['setuser app allkeys', /^user app has different permissions: on ~\* [^#]*declares on ~orders:\* [^#]*$/],
    ['deluser app', /^user app is missing/],
  ])('is reported and repaired after %s', async (command, line) => {
    await output(`valkey-cli acl ${command}`);
    for (const action of ['drift', 'repair']) expect(await output(`valkey-declared ${action}`)).toMatch(line);
    expect(await output('valkey-declared drift')).toBe('');
  });

  it('is reported by a reload that restores the old password, but not by a rotation', async () => {
    const reload = `valkey-cli acl ${NEW_PASSWORD} >/dev/null; valkey-declared reload`;
    expect(await output(reload)).toBe('password\tuser app');
    expect(await output(`sed -i s/lared/new/ /etc/valkey/users.acl; ${reload}`)).toBe('');
  });

  it('survives a reload if it is undeclared and cannot be saved', async () => {
    await output('mkdir /var/lib/valkey/hand-made-users.acl.new; valkey-cli acl setuser stranger');
    expect(await output('valkey-declared reload; valkey-cli acl users')).toContain('stranger');
  });
});

describe('a Valkey server that is loading its data', () => {
  it('takes a larger buffer without a restart', async () => {
    await output(`valkey-cli config set rdbcompression no; valkey-cli debug populate 5000 k 1024; valkey-cli shutdown save
      valkey-server ${CONF} --daemonize yes --key-load-delay 20000 --loading-process-events-interval-bytes 1024
      until valkey-cli ping | grep LOADING; do sleep 0.1; done
      echo 'client-output-buffer-limit replica 1gb 0 0' >>${CONF}`);
    expect(await output('valkey-declared restart-cause; valkey-declared reload')).toBe('');
    expect(await output('valkey-cli config get client-output-buffer-limit; valkey-cli ping')).toMatch(
      / 1073741824 0 0 .*\nLOADING/,
    );
  });
});
