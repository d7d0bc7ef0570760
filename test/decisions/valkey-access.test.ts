import { execFileSync } from 'node:child_process';
import { nodeScript } from '../../lib/core/node/script';

const CATEGORIES = {
  all: ['get', 'set', 'select', 'keys', 'subscribe', 'client', 'client|id', 'client|kill'],
  write: ['set'],
  dangerous: ['keys', 'client|kill'],
};
const DECLARED = '~orders:* &[^_]* (&* +subscribe) +@all -@dangerous';
const [KEYS, CHANNELS, COMMANDS] = ['~orders:*', 'resetchannels &[^_]*', '+@all -@dangerous'];
const SELECTOR = '(&* -@all +subscribe)';

/** The parts of a user's line that differ from the code, on a server that has applied it. */
interface Running {
  readonly login?: string;
  readonly keys?: string;
  readonly channels?: string;
  readonly commands?: string;
  readonly selector?: string;
}

function list({
  login = 'on #old',
  keys = KEYS,
  channels = CHANNELS,
  commands = COMMANDS,
  selector = SELECTOR,
}: Running): string {
  return `user app ${login} ${keys} ${channels} ${commands} ${selector}\nuser record off #fingerprint`;
}

function decide(...listings: readonly string[]): { change: string; isWider: boolean; rules: string } {
  const input = [
    ...Object.entries(CATEGORIES).flatMap(([name, commands]) => [`category ${name}`, ...commands]),
    `declared fingerprint old user app on >password ${DECLARED}`,
    'earlier narrower',
    ...listings,
  ].join('\n');
  const script = `${nodeScript('valkey-access').text}\ndecide_access record`;
  const output = execFileSync('bash', ['-c', script], { input, encoding: 'utf8' });
  const [, , change = '', wider, rules = ''] = output.slice(0, -1).split('\t');
  return { change, isWider: wider === '1', rules };
}

describe('a declared Valkey user', () => {
  it.each<[string, Running, string, boolean, string]>([
    ['is unchanged', {}, 'none', false, `on #old ${KEYS} ${CHANNELS} ${COMMANDS} (&* +subscribe)`],
    [
      'has the same commands by other rules',
      { commands: '+@all -keys -client|kill' },
      'none',
      false,
      COMMANDS,
    ],
    ['has a second password', { login: 'on #old #new' }, 'none', true, 'on #old ~'],
    ['needs no password', { login: 'on nopass' }, 'none', true, 'on #old ~'],
    ['has more keys', { keys: '~*' }, 'none', true, `#old ${KEYS} r`],
    ['has more commands', { commands: '+@all' }, 'none', true, COMMANDS],
    [
      'has all channels without the selector',
      { channels: '&*', selector: '' },
      'none',
      true,
      '(&* +subscribe)',
    ],
    [
      'has another selector',
      { selector: `${SELECTOR} (~* +get)` },
      'none',
      true,
      'dangerous (&* +subscribe)',
    ],
    ['is disabled', { login: 'off #old' }, 'disabled', false, 'off #old ~'],
    [
      'is disabled, with more keys',
      { login: 'off #old', keys: '~*' },
      'disabled',
      true,
      `off #old ${KEYS} r`,
    ],
    ['has another password', { login: 'on #new' }, 'password', false, 'on #new ~'],
    ['has no password', { login: 'on' }, 'password', false, 'on ~'],
    ['has no commands', { commands: '-@all' }, 'permissions', false, '&[^_]* -@all ('],
    ['has lost a category', { commands: `${COMMANDS} -@write` }, 'permissions', false, '-@write ('],
    ['has lost a subcommand', { commands: `${COMMANDS} -client|id` }, 'permissions', false, '-client|id ('],
    [
      'has lost a command and gained one',
      { commands: '+@all -get' },
      'permissions',
      true,
      `${COMMANDS} -get (`,
    ],
    [
      'may select one database',
      { commands: `${COMMANDS} -select +select|0` },
      'permissions',
      false,
      '+select|0',
    ],
    ['has only some databases', { channels: `${CHANNELS} db=1` }, 'permissions', false, ' db=1 '],
    ['may only read', { keys: '%R~orders:*' }, 'permissions', false, '#old %R~orders:* r'],
    ['has fewer keys', { keys: '~orders:1*' }, 'permissions', false, '#old ~orders:1* r'],
    ['has other keys', { keys: '~carts:*' }, 'permissions', true, '#old resetchannels'],
    ['has fewer channels', { channels: '&events:*' }, 'permissions', false, 'resetchannels &events:* +'],
    ['has a channel that may be reserved', { channels: '&?a' }, 'permissions', true, 'resetchannels +'],
  ])('that %s', (_title, running, change, isWider, rules) => {
    const decision = decide('listing own', list(running));
    expect(decision).toMatchObject({ change, isWider });
    expect(decision.rules).toContain(rules);
  });

  it('keeps only what all servers allow, and the last password', () => {
    const [first, second] = [
      list({ login: 'on #a', keys: '%R~orders:*' }),
      list({ login: 'on #b', selector: '' }),
    ];
    expect(decide('listing own', first, 'listing other', second).rules).toBe(
      `on #b %R~orders:* ${CHANNELS} ${COMMANDS}`,
    );
  });

  it.each([
    ['has applied it', ['listing other', 'user record off #fingerprint'], 'deleted'],
    ['has not', ['listing other', 'user record off #other'], 'none'],
    ['has locked it out in an earlier release', ['listing other', 'user record off ~narrower'], 'deleted'],
    ['has only applied that release', ['listing other', 'user record off #narrower'], 'none'],
    ['has saved that', ['listing saved', 'user record off #fingerprint'], 'deleted'],
    [
      'has it again since',
      ['listing saved', 'user record off #fingerprint', 'listing own', list({})],
      'none',
    ],
  ])('that is missing on a server that %s', (_title, listings, change) => {
    expect(decide(...listings).change).toBe(change);
  });
});
