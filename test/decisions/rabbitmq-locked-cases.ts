/** What a user keeps after a change by hand. test/parsers/rabbitmq-locked.test.ts runs these on real brokers. */
import { createHash } from 'node:crypto';
import { UserAccess } from '../../lib/rabbitmq/agent/user-access';

/** The access of the user `clerk` in the vhost `/`. */
export interface Access {
  readonly password: string;
  readonly tags: readonly string[];
  readonly limits: Readonly<Record<string, number>>;
  /** The patterns for configure, write and read. */
  readonly permission: readonly string[];
  /** The pattern for writing, by exchange. */
  readonly topics: Readonly<Record<string, string>>;
}

export const DECLARED: Access = {
  password: 'hush-code',
  tags: ['monitoring'],
  limits: { 'max-channels': 9 },
  permission: ['^$', '^app\\.', '^orders$'],
  topics: { 'amq.topic': '^eu\\.' },
};

/** How the broker differs from `DECLARED` before and after a deploy, and the change in the `locked` line. */
type LockedCase = readonly [byHand: Partial<Access> | 'deleted', change: string, after?: Partial<Access>];

const NARROWED = 'lost some of its permissions in vhost /';
const NARROWED_TOPIC = 'lost some of its topic permissions on exchange amq.topic in vhost /';

/** A case without `after` expects the user as it was left by hand. */
export const LOCKED_CASES: Readonly<Record<string, LockedCase>> = {
  'an unchanged user is not locked': [{}, ''],
  'a deleted user stays deleted': ['deleted', 'was deleted'],
  'a changed password stays': [{ password: 'hush-hand' }, 'got another password'],
  'a cleared password stays': [{ password: '' }, 'lost its password'],
  'cleared permissions stay': [{ permission: [] }, 'lost its permissions in vhost /'],
  'empty patterns stay': [{ permission: ['', '', ''] }, NARROWED, { permission: ['^$', '', ''] }],
  'a narrowed pattern stays': [{ permission: ['^$', '^app\\.a$', '^orders$'] }, NARROWED],
  'widened patterns are reverted': [{ permission: ['.*', '^app', '^(orders|mail)$'] }, '', {}],
  'a widened pattern is reverted beside a narrowed one': [
    { permission: ['.*', '^$', '^orders$'] },
    NARROWED,
    { permission: ['^$', '^$', '^orders$'] },
  ],
  'a pattern that is both wider and narrower keeps what both allow': [
    { permission: ['^$', '^(app\\.a|mail)$', '^orders$'] },
    NARROWED,
    { permission: ['^$', '^(?=.*(?:^(app\\.a|mail)$))(?=.*(?:^app\\.))', '^orders$'] },
  ],
  'a removed tag stays': [{ tags: [] }, 'lost the tag monitoring'],
  'a weaker tag stays, and an added one goes': [
    { tags: ['impersonator', 'management'] },
    'lost the tag monitoring',
    { tags: ['management'] },
  ],
  'a stronger tag is reverted': [{ tags: ['administrator'] }, '', {}],
  'a stronger tag is reverted beside a changed password': [
    { tags: ['administrator'], password: 'hush-hand' },
    'got another password',
    { password: 'hush-hand' },
  ],
  'a lowered limit stays': [{ limits: { 'max-channels': 1 } }, 'got a lower max-channels'],
  'a raised limit is reverted': [{ limits: { 'max-channels': 99 } }, '', {}],
  'so is one that was turned off': [{ limits: { 'max-channels': -1 } }, '', {}],
  'an added limit of 0 stays': [
    { limits: { 'max-channels': 9, 'max-connections': 0 } },
    'got max-connections 0',
  ],
  'another added limit is no drift': [{ limits: { 'max-channels': 9, 'max-connections': 5 } }, ''],
  'a narrowed topic permission stays': [{ topics: { 'amq.topic': '^$' } }, NARROWED_TOPIC],
  'a cleared topic permission is reverted': [{ topics: {} }, '', {}],
  'an added topic permission stays': [
    { topics: { ...DECLARED.topics, 'amq.rabbitmq.trace': '^$' } },
    'got topic permissions on exchange amq.rabbitmq.trace in vhost /',
  ],
  'several changes share a line': [
    { password: '', permission: [] },
    'lost its password and lost its permissions in vhost /',
  ],
};

/** A running pattern, a declared one, and which of them allows only what both allow. */
export const PATTERN_CASES: readonly (readonly [string, string, 'running' | 'declared' | 'neither'])[] = [
  ['.*', '^app-[0-9]+$', 'declared'],
  ['^.+$', '.*', 'declared'],
  ['^app-[0-9]+$|^mail$', '^app-[0-9]+$', 'declared'],
  ['^mail$|^app-[0-9]+$', '^app-[0-9]+$', 'declared'],
  ['^[^x]+$', '^(?:a\\.b|c)$', 'declared'],
  ['^(app|mail)\\..*', '^app\\..+', 'declared'],
  ['orders', '^(eu|us)-orders$', 'declared'],
  ['^orders$', '', 'declared'],
  ['', '^orders$', 'running'],
  ['^orders$', 'orders', 'running'],
  ['^app-[0-9]+$', '.*', 'running'],
  ['^(?!secret).*', '.*', 'running'],
  ['^[^s].*', '.*', 'running'],
  ['^app\\..$', '^app\\.', 'running'],
  ['^a$', '^(?:a|b)$', 'running'],
  ['^a\\.b$', '^a.b$', 'running'],
  ['^(?=.*(?:^b))(?=.*(?:^a+))', '^a+', 'running'],
  ['^app\\.(?!secret)', '^app\\.', 'neither'],
  ['^app-1$|^mail$', '^app-[0-9]+$', 'neither'],
  ['^ab?$', '^ab*$', 'neither'],
];

export function choosePattern([running, declared, which]: (typeof PATTERN_CASES)[number]): string {
  return { running, declared, neither: `^(?=.*(?:${running}))(?=.*(?:${declared}))` }[which];
}

/** Writes `access` as definitions. */
export function toUserAccess(
  { password, tags, limits, permission, topics }: Access,
  user = 'clerk',
): UserAccess {
  const [configure, write = '', read = ''] = permission;
  return {
    user: { name: user, password, tags, limits },
    permissions: configure === undefined ? [] : [{ user, vhost: '/', configure, write, read }],
    topics: Object.entries(topics).map(([exchange, pattern]) => ({
      user,
      vhost: '/',
      exchange,
      write: pattern,
      read: '.*',
    })),
  };
}

/** Gives the user a hash for its password, as a broker has it. */
export function withHash({ user: { password = '', ...user }, ...rest }: UserAccess): UserAccess {
  const salt = Buffer.from('salt');
  const hash = Buffer.concat([salt, createHash('sha256').update(salt).update(password).digest()]);
  const login = {
    password_hash: password && hash.toString('base64'),
    hashing_algorithm: 'rabbit_password_hashing_sha256',
  };
  return { ...rest, user: { ...user, ...login } };
}
