import { ValkeyReplicationProps } from '../../lib/valkey';
import { errorOf } from '../error-of';
import { made } from './replication-fixture';

/** Lines for settings that replication depends on, with the same values that the library sets. */
const AGREEING = [
  'port 6379',
  'bind * -::*',
  'daemonize no',
  'logfile ""',
  'dir ./',
  'slave-read-only yes',
  'replica-priority 100',
  'appendonly YES',
  'appenddirname "appendonlydir"',
  'tls-port 0',
];

const warningsOf = (props: Partial<ValkeyReplicationProps>): readonly unknown[] =>
  made(props).valkey.node.metadata.map(({ data }): unknown => data);

describe('the directives of a ValkeyReplication', () => {
  it('pass where they say what the library sets, and change no file', () => {
    expect(made({ extraLines: AGREEING }).file('server', 'valkey.conf')).toBe(
      made().file('server', 'valkey.conf'),
    );
  });

  it('are rejected all in one error', () => {
    const extraLines = [
      ...AGREEING,
      'bind 127.0.0.1',
      'appendonly no',
      'requirepass hunter2',
      'hz 10',
      'hz=1',
    ];
    const told = errorOf(() => made({ extraLines, settings: { hz: 20, 'min-replicas-to-write': 2 } }));
    expect(told.split('\n')).toEqual(
      ['6 problems', 'hz=…', 'bind', 'appendonly', 'requirepass', 'hz must have one', 'to spare'].map(
        (text): unknown => expect.stringContaining(text),
      ),
    );
    expect(told).not.toContain('hunter2');
  });

  it.each(['min-replicas-to-write', 'min-slaves-max-lag'])(
    'must not disable the health check by %s 0',
    (name) => {
      const { valkey } = made({ settings: { [name]: 0 } });
      expect(errorOf(() => valkey.primaryListener())).toContain('must be above 0 with primaryListener');
      expect(valkey.primaryListener({ check: { probe: { kind: 'tcp' } } }).config().name).toBe('primary');
    },
  );

  it.each<[Partial<ValkeyReplicationProps>, string]>([
    [{ extraLines: ['appendfsync "everysec"'] }, 'a loss of power can lose acknowledged writes'],
    [{ settings: { 'no-appendfsync-on-rewrite': true } }, 'a loss of power'],
    [{ settings: { 'repl-diskless-sync-delay': 5 } }, 'rejects writes for that many more seconds'],
    [{ settings: { 'min-replicas-max-lag': 10 } }, 'more than 4 s of writes'],
    [{ settings: { maxmemory: '8gb' } }, 'outgrow the 1024 MiB'],
    [{ settings: { maxmemory: 0 } }, 'outgrow the 1024 MiB'],
    [{ settings: { maxclients: 5000 }, openFiles: 4096 }, 'set openFiles to 5032'],
  ])('cause a warning with %j', (props, text) => {
    expect(warningsOf(props)).toEqual([expect.stringContaining(text)]);
  });

  it('cause no warning where they keep the guarantees', () => {
    const settings = {
      appendfsync: 'always',
      maxmemory: '700mb',
      maxclients: 90_000,
      'min-replicas-max-lag': 2,
    };
    expect(warningsOf({ settings })).toEqual([]);
  });

  it.each([
    [{}, '536870912 16 no\n'],
    [{ 'maxmemory-policy': 'allkeys-lru', databases: 4 }, '536870912 4 no\n'],
    [{ maxmemory: '100M' }, '100000000 16 no\n'],
    [{ maxmemory: '1gb', 'maxmemory-policy': 'volatile-ttl' }, '1073741824 16 yes\n'],
  ])('%j tell a deploy which data may be evicted', (settings, limits) => {
    expect(made({ settings }).file('server', 'limits')).toBe(limits);
  });
});

describe('the user default', () => {
  const linesOf = (text: string): readonly string[] => text.match(/^user default .*/gm) ?? [];

  it('gets a password, and keeps every permission that a start needs', () => {
    const { valkey, file } = made();
    valkey.addUser('default');
    expect(linesOf(file('server', 'users.acl'))).toEqual([
      expect.stringMatching(/^user default on >\S+ ~\* .* -@dangerous .*\+@write/),
    ]);
    expect(linesOf(file('sentinel', 'users.acl'))).toEqual([expect.stringContaining('+sentinel|master ')]);
  });

  it('may be the administrator', () => {
    expect(linesOf(made({ administrator: { name: 'default' } }).file('server', 'users.acl'))).toEqual([
      'user default on >@@secret:user-default@@ ~* &* +@all',
    ]);
  });
});

describe('the limits of client buffers', () => {
  const [TOTAL, EACH] = ['maxmemory-clients', 'client-output-buffer-limit'];

  it.each<[Partial<ValkeyReplicationProps>, readonly string[]]>([
    [{ memoryMiB: 640 }, [`${TOTAL} 20%`, `${EACH} normal 67108864 5242880 60`]],
    [{ settings: { maxmemory: '64m' } }, [`${TOTAL} 20%`, `${EACH} normal 12800000 1000000 60`]],
    [{ settings: { [TOTAL]: 0 } }, [`${TOTAL} 0`]],
    [{ extraLines: ['Maxmemory-Clients 1gb'] }, [`${TOTAL} 1gb`]],
    [
      { settings: { [EACH]: 'pubsub 0 0 0 NORMAL 0 0 0' } },
      [`${TOTAL} 20%`, `${EACH} pubsub 0 0 0 NORMAL 0 0 0`],
    ],
    [
      { settings: { [EACH]: 'replica 0 0 0' } },
      [`${TOTAL} 20%`, `${EACH} normal 107374182 8388608 60`, `${EACH} replica 0 0 0`],
    ],
  ])('follow %j', (props, lines) => {
    expect(
      made(props)
        .file('server', 'valkey.conf')
        .match(/^(?!.* replica .* 60$).*client.*$/gm),
    ).toEqual(lines);
  });

  it.each<[Partial<ValkeyReplicationProps>, string]>([
    [{ memoryMiB: 128 }, '256mb 64mb 60'],
    [{}, '256mb 256mb 60'],
    [{ memoryMiB: 3072 }, '768mb 768mb 60'],
    [{ memoryMiB: 3072, settings: { [TOTAL]: 0, maxmemory: 0 } }, '768mb 768mb 60'],
    [{ memoryMiB: 8192, settings: { maxmemory: '7gb' } }, '512mb 512mb 60'],
    [{ memoryMiB: 8192, settings: { maxmemory: '1gb' } }, '1024mb 1024mb 60'],
    [{ settings: { maxmemory: '8gb' } }, '256mb 64mb 60'],
    [{ settings: { [EACH]: 'SLAVE 1gb 0 0' } }, '1gb 0 0'],
  ])('follow %j for replicas', (props, limits) => {
    const conf = made(props).file('server', 'valkey.conf');
    expect(conf.match(/(?<=limit (?:replica|slave) ).*/gi)).toEqual([limits]);
  });
});
