import { createHash } from 'node:crypto';

/** The secrets that the file contains, as plain text or as hashes. */
export const PASSWORDS = {
  billing: 'kept from before',
  legacy: 'hashed by md5',
  plain: 'written "as" it is ${x} ü',
  link: 'p4ss-of-the-link',
} as const;

/** A user whose name needs escaping in Terraform. */
export const ODD_USER = 'ops "${eu}" %{if} \\ ü';

/** Hashes as RabbitMQ does: the salt, then the digest of salt and password. */
function hashOf(algorithm: string, password: string): string {
  const salt = Buffer.from('salt');
  return Buffer.concat([salt, createHash(algorithm).update(salt).update(password).digest()]).toString(
    'base64',
  );
}

export const HASHES = {
  billing: hashOf('sha256', PASSWORDS.billing),
  legacy: hashOf('md5', PASSWORDS.legacy),
  guest: hashOf('sha256', 'guest'),
};

const vhost = 'billing';
const all = { configure: '.*', write: '.*', read: '.*' };
const queue = (name: string, values: object, rest: object = {}) => ({
  name,
  vhost,
  durable: true,
  auto_delete: false,
  arguments: values,
  ...rest,
});
const exchange = (name: string, type: string, values: object = {}) => ({
  name,
  vhost,
  type,
  durable: true,
  auto_delete: false,
  arguments: values,
});
const binding = (source: string, destination: string, rest: object = {}) => ({
  source,
  vhost,
  destination,
  destination_type: 'queue',
  routing_key: '',
  arguments: {},
  ...rest,
});
const policy = (name: string, pattern: string, definition: object, priority: number) => ({
  vhost,
  name,
  pattern,
  'apply-to': 'queues',
  definition,
  priority,
});
const link = `amqp://relay:${PASSWORDS.link}@127.0.0.1/billing`;

/** A sample export of RabbitMQ 3, with every kind of item and every older spelling. */
export const EXPORTED = {
  rabbit_version: '3.13.7',
  product_name: 'RabbitMQ',
  users: [
    { name: 'guest', password_hash: HASHES.guest, tags: ['administrator'] },
    {
      name: 'billing',
      password_hash: HASHES.billing,
      hashing_algorithm: 'rabbit_password_hashing_sha256',
      tags: 'monitoring, management',
      limits: { 'max-connections': 20 },
    },
    {
      name: ODD_USER,
      password_hash: HASHES.legacy,
      hashing_algorithm: 'rabbit_password_hashing_md5',
      tags: 'management',
    },
    { name: 'plain', password: PASSWORDS.plain, tags: ['management'], limits: {} },
    { name: 'relay', password: PASSWORDS.link, tags: '' },
    { name: 'CN=meter', password_hash: '', tags: ['management'] },
  ],
  vhosts: [
    {
      name: '/',
      metadata: { description: 'Default virtual host', tags: [], default_queue_type: 'undefined' },
    },
    { name: vhost, limits: [['max-queues', 50]], metadata: { description: 'Invoices', tags: ['eu'] } },
  ],
  permissions: [
    { user: 'guest', vhost: '/', ...all },
    { user: 'billing', vhost, configure: '', write: '^invoices', read: '^invoices' },
    { user: 'relay', vhost, ...all },
  ],
  topic_permissions: [
    { user: 'billing', vhost, exchange: 'invoices', write: '^{username}\\.', read: '.*' },
    { user: 'billing', vhost, exchange: '', write: '.*', read: '.*' },
  ],
  global_parameters: [
    { name: 'cluster_name', value: 'rabbit@old' },
    { name: 'internal_cluster_id', value: 'rabbitmq-cluster-id-old' },
    { name: 'mqtt_default_vhosts', value: { 'CN=meter': vhost } },
  ],
  parameters: [
    {
      vhost,
      component: 'operator_policy',
      name: 'cap',
      value: {
        pattern: '.*',
        'apply-to': 'queues',
        priority: 0,
        definition: [
          ['max-length-bytes', 1_000_000],
          ['ha-mode', 'all'],
        ],
      },
    },
    {
      vhost,
      component: 'shovel',
      name: 'relay',
      value: {
        'src-protocol': 'amqp091',
        'src-uri': [link],
        'src-queue': 'outbox',
        'dest-protocol': 'amqp091',
        'dest-uri': 'amqp:///billing',
        'dest-queue': 'invoices.dead',
      },
    },
    { vhost, component: 'federation-upstream', name: 'archive', value: { uri: link, exchange: 'invoices' } },
  ],
  policies: [
    policy('ha-all', '.*', { 'ha-mode': 'all', 'ha-sync-mode': 'automatic' }, 0),
    policy(
      'invoices',
      '^invoices\\.new$',
      { 'ha-mode': 'exactly', 'ha-params': 2, 'dead-letter-exchange': 'dead', 'max-in-memory-length': 10 },
      1,
    ),
    { ...policy('fetched', '^archive$', { 'federation-upstream': 'archive' }, 0), 'apply-to': 'exchanges' },
  ],
  queues: [
    queue('invoices.new', {
      'x-queue-mode': 'lazy',
      'x-message-ttl': 60_000,
      'x-owner': { team: ['billing', 'tax'] },
    }),
    queue('invoices.dead', {}, { type: 'quorum' }),
    queue('invoices.urgent', { 'x-max-priority': 5 }, { type: 'classic' }),
    queue('invoices.log', {
      'x-queue-type': 'stream',
      'x-max-age': '7D',
      'x-queue-leader-locator': 'least-leaders',
    }),
    queue('outbox', { 'x-queue-type': 'quorum', 'x-quorum-initial-group-size': 3 }),
    queue('replies', {}, { durable: false }),
    queue('amq.gen-4Zw', {}, { auto_delete: true }),
    queue('federation: a -> b', { 'x-internal-purpose': 'federation' }),
  ],
  exchanges: [
    exchange('invoices', 'topic', { 'alternate-exchange': 'dead' }),
    exchange('dead', 'fanout'),
    exchange('by-header', 'headers'),
    exchange('archive', 'topic'),
    exchange('amq.topic', 'topic'),
  ],
  bindings: [
    binding('invoices', 'invoices.new', { routing_key: '*.new' }),
    binding('invoices', 'replies'),
    binding('invoices', 'by-header', { destination_type: 'exchange', routing_key: '#' }),
    binding('by-header', 'invoices.urgent', { arguments: { 'x-match': 'any', region: ['eu', 'us'] } }),
    binding('dead', 'invoices.dead'),
    binding('federation: a -> b A', 'federation: a -> b'),
  ],
};

/** The items of the file that are not imported into a one-node RabbitMQ 4.3, without the user guest. */
export const LEFT_OUT = [
  'user "guest"',
  'permission of "guest" in vhost "/"',
  'topic permission of "billing" in vhost "billing"',
  'global parameter "cluster_name"',
  'global parameter "internal_cluster_id"',
  ...[
    'ha-mode of parameter "cap"',
    'ha-mode of policy "ha-all"',
    'ha-sync-mode of policy "ha-all"',
    'policy "ha-all"',
    'ha-mode of policy "invoices"',
    'ha-params of policy "invoices"',
    'exchange "amq.topic"',
    'x-queue-mode of queue "invoices.new"',
    'the type quorum of queue "invoices.urgent"',
    'x-quorum-initial-group-size of queue "outbox"',
    'queue "replies"',
    'queue "amq.gen-4Zw"',
    'queue "federation: a -> b"',
    'binding of "replies" to "invoices"',
    'binding of "federation: a -> b" to "federation: a -> b A"',
  ].map((item) => `${item} in vhost "billing"`),
];
