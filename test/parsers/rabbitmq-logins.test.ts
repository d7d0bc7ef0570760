// Logs in to a real broker with the manual's recipes for OAuth 2 and LDAP.
import { generateKeyPairSync, sign } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Connection } from 'rabbitmq-client';
import { issueServerCertificate } from '../../lib/command/certificates/issue';
import { RabbitMqPlugin } from '../../lib/rabbitmq/service/plugins';
import { must } from '../../scripts/command';
import { codeOf, sectionsOf } from '../docs/repository';
import { addressOf } from '../e2e/checker/network-cut';
import { provideLoginServer } from '../e2e/support/test-images';
import { placeCluster } from '../rabbitmq/placed-cluster';
import { createTestFolder } from '../written-stack';
import { copyFiles } from './copy-files';
import { ADMINISTRATOR, Broker } from './rabbitmq-broker';

const HOST = 'login.example.com';
const [OAUTH = '', LDAP = ''] = codeOf(sectionsOf('docs/rabbitmq.md').get('OAuth 2 and LDAP') ?? '')
  .filter(({ language }) => language === 'ini')
  .map(({ text }) => text);
const createKeys = () => generateKeyPairSync('rsa', { modulusLength: 2048 });
const KEYS = createKeys();

const SLAPD_CONF = `${['core', 'cosine', 'inetorgperson'].map((name) => `include /etc/ldap/schema/${name}.schema`).join('\n')}
modulepath /usr/lib/ldap
moduleload back_mdb
TLSCertificateFile /srv/certificate.pem
TLSCertificateKeyFile /srv/key.pem
database mdb
suffix dc=example,dc=com
directory /tmp
`;
const DIRECTORY = [
  'dn: dc=example,dc=com\nobjectClass: domain\ndc: example\n',
  'dn: ou=people,dc=example,dc=com\nobjectClass: organizationalUnit\nou: people\n',
  ...['declared', 'undeclared'].map(
    (uid) =>
      `dn: uid=${uid},ou=people,dc=example,dc=com\nobjectClass: inetOrgPerson\nuid: ${uid}\ncn: ${uid}\nsn: ${uid}\n` +
      `userPassword: of-${uid}\n`,
  ),
].join('\n');
const SERVE = `cd /srv && slapadd -f slapd.conf -l directory.ldif && slapd -f slapd.conf -h ldaps:/// &&
  exec openssl s_server -quiet -accept 443 -cert certificate.pem -key key.pem -WWW`;

/** Starts the login server, and a broker with the files of a cluster that has `recipe`. */
async function startBroker(plugin: RabbitMqPlugin, recipe: string): Promise<Broker> {
  const issued = issueServerCertificate({
    folder: join(createTestFolder(), 'ca'),
    name: 'login',
    hosts: [HOST],
  });
  const server = await must('docker', 'create', '--init', await provideLoginServer(), 'sh', '-c', SERVE);
  onTestFinished(async () => {
    await must('docker', 'rm', '--force', '--volumes', server);
  });
  const key = { ...KEYS.publicKey.export({ format: 'jwk' }), kid: 'first', alg: 'RS256' };
  await copyFiles(server, {
    '/srv/certificate.pem': readFileSync(issued.certificate, 'utf8'),
    '/srv/key.pem': readFileSync(issued.key, 'utf8'),
    '/srv/slapd.conf': SLAPD_CONF,
    '/srv/directory.ldif': DIRECTORY,
    '/srv/keys': JSON.stringify({ keys: [key] }),
  });
  await must('docker', 'start', server);

  const { cluster, platform } = placeCluster({ plugins: [plugin], extraLines: recipe.split('\n') });
  cluster.addFile('/etc/rabbitmq/login-ca.pem', { text: readFileSync(issued.authority.certificate, 'utf8') });
  const paths = ['enabled_plugins', 'login-ca.pem', 'conf.d/zz-90-user.conf'].map(
    (name) => `/etc/rabbitmq/${name}`,
  );
  const files = {
    ...Object.fromEntries(paths.map((path) => [path, platform.file(0, path)])),
    '/etc/rabbitmq/rabbitmq.conf': `default_user = ${ADMINISTRATOR.name}\ndefault_pass = ${ADMINISTRATOR.password}\n`,
  };
  const broker = await Broker.start('solo', files, [`--add-host=${HOST}:${await addressOf(server)}`]);
  onTestFinished(() => broker.remove());
  await broker.overview();
  return broker;
}

async function logsIn({ address }: Broker, username: string, password: string): Promise<boolean> {
  const connection = new Connection({ hostname: address, username, password });
  try {
    await once(connection, 'connection');
    return true;
  } catch (error) {
    if (/ACCESS_REFUSED|NOT_ALLOWED/.test(String(error))) return false;
    throw error;
  } finally {
    connection.unsafeDestroy();
  }
}

function createToken(claims: object, { privateKey } = KEYS): string {
  const body = {
    aud: 'rabbitmq',
    sub: 'shop',
    scope: 'rabbitmq.read:*/*',
    exp: Math.floor(Date.now() / 1000) + 600,
  };
  const signed = [
    { alg: 'RS256', kid: 'first' },
    { ...body, ...claims },
  ]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.');
  return `${signed}.${sign('sha256', Buffer.from(signed), privateKey).toString('base64url')}`;
}

it('OAuth 2 admits a valid token and declared users, and nobody else', async () => {
  const broker = await startBroker('rabbitmq_auth_backend_oauth2', OAUTH);
  expect(await logsIn(broker, 'token', createToken({})), await broker.logs()).toBe(true);
  expect(await logsIn(broker, ADMINISTRATOR.name, ADMINISTRATOR.password)).toBe(true);
  for (const token of [createToken({ aud: 'other' }), createToken({ exp: 1 }), createToken({}, createKeys())])
    expect(await logsIn(broker, 'token', token)).toBe(false);
});

it('LDAP admits a declared person with the password of the directory, and nobody else', async () => {
  const broker = await startBroker('rabbitmq_auth_backend_ldap', LDAP);
  await broker.api('PUT', 'users/declared', '{"password_hash":"","tags":""}');
  await broker.api('PUT', 'permissions/%2F/declared', '{"configure":"","write":"","read":".*"}');
  expect(await logsIn(broker, 'declared', 'of-declared'), await broker.logs()).toBe(true);
  expect(await logsIn(broker, ADMINISTRATOR.name, ADMINISTRATOR.password)).toBe(true);
  expect(await logsIn(broker, 'declared', 'of-undeclared')).toBe(false);
  expect(await logsIn(broker, 'declared', '')).toBe(false);
  expect(await logsIn(broker, 'undeclared', 'of-undeclared')).toBe(false);
});
