import { useValkeyContainer } from './valkey-container';

const PEM = '/run/valkey/tls.pem';
const TLS = `port 0\ntls-cert-file ${PEM}\ntls-key-file ${PEM}\ntls-auth-clients no\naclfile /run/valkey/users.acl\n`;
const CLI = 'valkey-cli --tls --insecure';
const CHECK = 'valkey-takes-writes 2>&1';
const SCRIPTS = ['node', 'declared', 'trial', 'takes-writes', 'acl', 'access', 'users'].map(
  (name) => `valkey-${name}`,
);

const { output, shell } = useValkeyContainer('expiry', SCRIPTS, {
  '/etc/brokers/manifest': '0600 root reload /etc/ssl/brokers/node.pem\n',
  // The scripts verify the certificate at any address but 127.0.0.1.
  '/etc/valkey/members': 'cache-1 127.0.0.2\n',
  '/etc/valkey/limits': '16777216 16 no\n',
  '/etc/valkey/users.acl': 'user inner on >any ~* &* +@all\n',
  '/etc/valkey/valkey.conf': `${TLS}tls-port 6380\nmaxmemory 32mb\nmaxmemory-policy noeviction\n`,
  '/etc/valkey/sentinel.conf': `${TLS}tls-port 26380\n`,
});

const issue = (validity: string): Promise<string> =>
  output(`mkdir -p /etc/ssl/brokers; cd /etc/ssl/brokers
    openssl req -x509 -newkey ed25519 -nodes -subj /CN=cache ${validity} -keyout key -out node-authority.pem
    cat node-authority.pem key >/etc/valkey/tls.pem`);

describe('a Valkey server whose certificate has expired', () => {
  beforeAll(async () => {
    await issue('-not_before 20200101000000Z -not_after 20210101000000Z');
    await output(`mkdir -p /run/valkey /var/lib/valkey; touch /var/lib/valkey/joined
      cd /etc/valkey; cp tls.pem users.acl /run/valkey
      valkey-server valkey.conf --daemonize yes; valkey-server sentinel.conf --sentinel --daemonize yes
      for port in 6380 26380; do until ${CLI} -p $port ping; do sleep 0.1; done; done`);
  });

  it('says that only connected clients can write', async () => {
    expect(await output(CHECK)).toMatch(/^the certificate has expired, .* already open$/);
  });

  it('says that none can once its replicas are gone', async () => {
    const need = `${CLI} -p 6380 config set min-replicas-to-write`;
    const { code, stdout } = await shell(`${need} 1; trap '${need} 0' EXIT; ${CHECK}`);
    expect([code, stdout]).toEqual([1, expect.stringContaining('has 0 replicas in sync')]);
  });

  it('passes the checks of a deploy, and takes a new certificate', async () => {
    expect(await output("valkey-node fits; valkey-node lost-by-restart; valkey-trial ''")).toBe('');
    await issue('-days 1');
    expect(await output(`valkey-declared reload; ${CHECK}`)).toBe('');
  });
});
