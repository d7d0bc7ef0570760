import { GivenProperty, quoteProperty, valueOf } from '../../core/config/given-properties';
import { Properties, renderProperties } from '../../core/config/properties';
import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { Problems } from '../../core/model/options/problem-collector';
import { NODE_CA_PATH } from '../../core/tls/served-certificate';
import { ZooKeeperTls } from '../ensemble-props';
import { ZOOKEEPER_PORTS } from '../ports';
import { ZooKeeperSettings } from '../settings';
import { INNER_USER } from '../user';

/** Where a member keeps its data, and the configuration that the server rewrites. */
export const HOME = '/var/lib/zookeeper';

const FOUR_LETTER_WORDS_PROPERTY = '4lw.commands.whitelist';
/** The four-letter words that the node scripts send. */
const REQUIRED_FOUR_LETTER_WORDS = ['srvr', 'conf'];

/** Holds the settings that the user may change. */
export const DEFAULTS = {
  // Followers leave a silent leader after 1.5 s.
  tickTime: 250,
  syncLimit: 6,
  // A follower has 30 s to load the leader's data, but only 2 s to reach it.
  initLimit: 120,
  connectToLearnerMasterLimit: 8,
  // These limits would follow the short tick. HBase asks for sessions of 90 s.
  minSessionTimeout: 2000,
  maxSessionTimeout: 90_000,
  quorumCnxnTimeoutMs: 10_000,
  // A member without a leader would ask the others only once a minute.
  'fastleader.maxNotificationInterval': 1000,
  // Counts by address, and all clients behind a proxy have one.
  maxClientCnxns: 1000,
  'autopurge.snapRetainCount': 5,
  'autopurge.purgeInterval': 1,
  // A session ends in one transaction that names all its ephemeral znodes. No member can load a larger one.
  // `closeSessionTxn.enabled` stays on, so that a replay deletes the same znodes. The limit stays bounded,
  // because it also caps how much memory a client's packet can make a member allocate.
  'jute.maxbuffer.extrasize': 64 * 2 ** 20,
  [FOUR_LETTER_WORDS_PROPERTY]: [...REQUIRED_FOUR_LETTER_WORDS, 'mntr'].join(','),
} as const;

/** The least value of each property that is a number. */
const MIN_VALUES: Readonly<Record<string, number>> = {
  tickTime: 50,
  syncLimit: 2,
  initLimit: 2,
  connectToLearnerMasterLimit: 1,
  minSessionTimeout: 1,
  maxSessionTimeout: 1,
  quorumCnxnTimeoutMs: 1,
  'fastleader.maxNotificationInterval': 1,
  maxClientCnxns: 0,
  'autopurge.snapRetainCount': 3,
  'autopurge.purgeInterval': 0,
  commitLogCount: 0,
  'jute.maxbuffer': 1024,
  'jute.maxbuffer.extrasize': 0,
};
const LARGEST_INT = 2 ** 31 - 1;

/** Properties that only options set, and what to do instead. */
const RESERVED_PROPERTIES: readonly (readonly [RegExp, string])[] = [
  [
    /^(?:server\.|group|weight|peerType$|dynamicConfigFile$|oraclePath$)/,
    'delete this line, the ensemble lists its own hosts as members',
  ],
  [
    /^(?:secureC|c)lientPort(?:Address)?$/,
    `delete this line, clients use port ${ZOOKEEPER_PORTS.clients}, also with tls`,
  ],
  [/^data(?:Log)?Dir$/, `delete this line, the data is in ${HOME}`],
  [
    /^(?:ssl\.keyStore\.|ssl\.authProvider$|client\.portUnification$)/,
    'delete this line, the option tls sets it',
  ],
  [/^(?:sslQuorum|portUnification)$/, 'delete this line, the option tls.betweenNodes sets it'],
  [/^(?:sessionRequireClientSASLAuth$|enforce\.auth\.)/, 'use anonymousClients'],
  [/^(?:superUser|skipACL$)/, 'use administrator'],
  [/^forceSync$/, 'delete this line, an acknowledged write must be on disk'],
  [/^leaderServes$/, 'delete this line, a deploy asks the leader whether it is ready'],
  [/^electionAlg$/, 'delete this line, ZooKeeper has only one'],
];
/** Lines with those names that match what applies anyway, unless an option sets the name. */
const REDUNDANT_LINES = [
  `dataLogDir=${HOME}/data`,
  'clientPortAddress=0.0.0.0',
  ...['forceSync=yes', 'skipACL=no', 'leaderServes=yes', 'peerType=participant', 'electionAlg=3'],
  ...['sslQuorum', 'portUnification', 'enforce.auth.enabled'].map((name) => `${name}=false`),
];
/** Members verify each other by their CA, without a name for each host. */
const QUORUM_TLS: Properties = {
  sslQuorum: true,
  'ssl.quorum.keyStore.location': '/run/zookeeper/node.pem',
  'ssl.quorum.keyStore.type': 'PEM',
  'ssl.quorum.trustStore.location': NODE_CA_PATH,
  'ssl.quorum.trustStore.type': 'PEM',
  'ssl.quorum.clientAuth': 'need',
  'ssl.quorum.hostnameVerification': false,
};
const SECRET = /password$|superDigest$/i;

/**
 * Renders the settings of every member. They do not list the members, so adding two restarts nothing.
 * Collects an error for each property that is reserved, secret or out of range.
 */
export function renderZooCfg(problems: Problems, settings: ZooKeeperSettings): string {
  const { subject } = problems;
  const fixed: Properties = {
    dataDir: `${HOME}/data`,
    ...listenerProperties(settings.tls),
    standaloneEnabled: false,
    reconfigEnabled: true,
    // A member with an empty disk has no vote until it has the leader's data.
    'db.autocreate': false,
    'admin.enableServer': false,
    // The default forbids DIGEST-MD5.
    'fips-mode': false,
    'authProvider.sasl': 'org.apache.zookeeper.server.auth.SASLAuthenticationProvider',
    // Enforcing the `digest` scheme instead would authenticate nobody: it accepts any password.
    sessionRequireClientSASLAuth: !settings.anonymousClients,
    superUser: settings.administratorName,
    'superUser.inner': INNER_USER,
    'quorum.auth.enableSasl': true,
    'quorum.auth.learnerRequireSasl': true,
    'quorum.auth.serverRequireSasl': true,
  };
  const agreeing = REDUNDANT_LINES.filter((line) => !Object.hasOwn(fixed, line.slice(0, line.indexOf('='))));
  const differing = settings.properties.filter(
    ({ name, value }) => !agreeing.includes(`${name}=${value.trim()}`),
  );
  const given = problems.checkEach(differing, (property) => {
    assertNotReserved(subject, property, fixed);
    assertNumber(subject, property);
    return property;
  });
  problems.checkEach([assertSessions, assertFourLetterWords], (assert) => {
    assert(subject, given);
  });
  const kept = Object.entries(DEFAULTS).filter(([name]) => valueOf(given, name) === undefined);
  return renderProperties(problems, { ...fixed, ...Object.fromEntries(kept) }, given);
}

/** Warns about limits in ticks that were written for a longer tick than the default here. */
export function tickWarnings(given: readonly GivenProperty[]): readonly string[] {
  if (valueOf(given, 'tickTime') !== undefined) return [];
  return (['initLimit', 'syncLimit', 'connectToLearnerMasterLimit'] as const).flatMap((name) => {
    const ticks = Number(valueOf(given, name) ?? DEFAULTS[name]);
    if (ticks >= DEFAULTS[name]) return [];
    return `${name} is ${ticks}, which means ${ticks * DEFAULTS.tickTime} ms, since a tick has ${DEFAULTS.tickTime} ms here: leave it out, or set tickTime too`;
  });
}

/** Returns the port on which the node scripts reach their own member without TLS. */
export function plainPortOf(tls: ZooKeeperTls | undefined): number {
  return tls === undefined || tls.plain === true ? ZOOKEEPER_PORTS.clients : ZOOKEEPER_PORTS.local;
}

function listenerProperties(tls: ZooKeeperTls | undefined): Properties {
  const clientPort = plainPortOf(tls);
  if (tls === undefined) return { clientPort };
  return {
    clientPort,
    ...(tls.plain === true
      ? { 'client.portUnification': true }
      : { clientPortAddress: '127.0.0.1', secureClientPort: ZOOKEEPER_PORTS.clients }),
    serverCnxnFactory: 'org.apache.zookeeper.server.NettyServerCnxnFactory',
    // The server reads this file for each new connection.
    'ssl.keyStore.location': '/run/zookeeper/tls.pem',
    'ssl.keyStore.type': 'PEM',
    'ssl.clientAuth': 'none',
    ...(tls.betweenNodes === undefined ? {} : QUORUM_TLS),
  };
}

function assertNotReserved(subject: ErrorSubject, property: GivenProperty, fixed: Properties): void {
  const { name, value, source } = property;
  if (SECRET.test(name)) {
    throw new ValidationError(
      subject,
      `${source} must not hold a secret, which would show in every plan, ` +
        `got ${name}: use tls, administrator or addUser (tls or users in YAML)`,
    );
  }
  const [, fix] = RESERVED_PROPERTIES.find(([pattern]) => pattern.test(name)) ?? [];
  if (fix === undefined || (Object.hasOwn(fixed, name) && String(fixed[name]) === value.trim())) return;
  throw new ValidationError(
    subject,
    `${source} must not set ${name}, got ${quoteProperty(property)}: ${fix}`,
  );
}

function assertNumber(subject: ErrorSubject, property: GivenProperty): void {
  const { name, source } = property;
  const [least, value] = [
    Object.hasOwn(MIN_VALUES, name) ? MIN_VALUES[name] : undefined,
    property.value.trim(),
  ];
  // Java reads some of them with a leading zero as octal.
  const number = /^(?:0|[1-9]\d*)$/.test(value) ? Number(value) : NaN;
  if (least === undefined || (number >= least && number <= LARGEST_INT)) return;
  throw new ValidationError(
    subject,
    `${source} must set ${name} to a whole number from ${least} to ${LARGEST_INT}, got ${quoteProperty(property)}`,
  );
}

function assertSessions(subject: ErrorSubject, given: readonly GivenProperty[]): void {
  const limit = (name: 'minSessionTimeout' | 'maxSessionTimeout'): number =>
    Number(valueOf(given, name) ?? DEFAULTS[name]);
  const [least, most] = [limit('minSessionTimeout'), limit('maxSessionTimeout')];
  if (least <= most) return;
  throw new ValidationError(
    subject,
    `minSessionTimeout must not exceed maxSessionTimeout, got ${least} and ${most}: set both, in milliseconds`,
  );
}

function assertFourLetterWords(subject: ErrorSubject, given: readonly GivenProperty[]): void {
  const text = valueOf(given, FOUR_LETTER_WORDS_PROPERTY) ?? DEFAULTS[FOUR_LETTER_WORDS_PROPERTY];
  const words = text.split(',').map((word) => word.trim());
  const missing = REQUIRED_FOUR_LETTER_WORDS.filter((word) => !words.includes(word));
  if (missing.length === 0 || words.includes('*')) return;
  throw new ValidationError(
    subject,
    `${FOUR_LETTER_WORDS_PROPERTY} must include the four-letter words that a deploy sends, got "${text}": add ${missing.join(' and ')}`,
  );
}
