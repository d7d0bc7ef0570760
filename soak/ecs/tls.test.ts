import { X509Certificate } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Connection } from 'rabbitmq-client';
import { issueServerCertificate } from '../../lib/command/certificates/issue';
import { CommandResult, eventually } from '../../scripts/command';
import { ROOT } from '../../scripts/load';
import { MachineCloud, MachineNetwork, Registry, startMachineCloud } from '../../simulator/lib';
import { HOST_WARNING } from '../../test/e2e/ecs/plans';
import { Environments } from '../../test/e2e/support/environments';
import { frugalImages } from '../../test/e2e/support/test-images';
import { shownCertificate } from '../../test/e2e/support/tls-client';
import { TlsMachinesSettings } from '../../test/e2e/tls-machines-app';
import { SecretServices } from '../../test/node/host/secret-services';
import { serveSecrets, STORE_HOSTS } from '../support/machine-secrets';

const CIDR = '172.27.4.0/24';
const ADDRESS = '172.27.4.9';
const folder = mkdtempSync(join(tmpdir(), 'brokers-certificates-'));
const read = (path: string): string => readFileSync(path, 'utf8');
const [first, second] = ['first', 'second'].map((name) => {
  const { certificate, key, authority } = issueServerCertificate({ folder, name, hosts: [ADDRESS] });
  return { certificate: read(certificate), key: read(key), ca: read(authority.certificate) };
});
const VERSIONS = { v1: first, unfit: { ...second, key: first?.key }, v2: second };

const services = new SecretServices();
let network: MachineNetwork;
let cloud: MachineCloud;
let environments: Environments;
let settings: Omit<TlsMachinesSettings, 'versionId'>;
let client: Connection;

function use(versionId: keyof typeof VERSIONS): void {
  writeFileSync(join(environments.directory, 'settings.json'), JSON.stringify({ ...settings, versionId }));
}

function apply(versionId: keyof typeof VERSIONS): Promise<CommandResult> {
  use(versionId);
  return environments.apply('tls');
}

const shown = (): Promise<string> => shownCertificate({ host: ADDRESS, port: 5671, ca: first?.ca });
const fingerprintOf = (pair: typeof first): string =>
  new X509Certificate(pair?.certificate ?? '').fingerprint256;

beforeAll(async () => {
  network = await MachineNetwork.create('e2e-tls-machines', CIDR);
  await serveSecrets(services, network);
  const versions = Object.entries(VERSIONS).map(([id, pair]) => [id, JSON.stringify(pair)] as const);
  services.kms.set('mq-pair', { versions: Object.fromEntries(versions) });
  cloud = await startMachineCloud(network, () => ({
    image: 'docker',
    hosts: STORE_HOSTS,
    authority: services.certificate,
  }));
  const { rabbitmq } = frugalImages();
  const registry = await Registry.start(network, { address: '172.27.4.5', images: [rabbitmq] });
  settings = { cidr: CIDR, address: ADDRESS, registry: registry.endpoint, image: registry.nameOf(rabbitmq) };
  environments = new Environments(cloud.provider.environment, {});
  environments.use(join(ROOT, 'dist/test/e2e/tls-machines-app.js'));
  use('v1');
  const { code, output } = await environments.deploy('tls');
  if (code !== 0) throw new Error(output);
});

afterAll(async () => {
  await network.remove();
  environments.remove();
  cloud.stop();
  services.stop();
  rmSync(folder, { recursive: true });
});

describe('a machine with a pair from KMS, behind a load balancer', () => {
  afterAll(() => {
    client.unsafeDestroy();
  });

  it('accepts a client at its URI', async () => {
    expect(await eventually('a handshake', 60, shown)).toBe(fingerprintOf(first));
    const url = environments.outputs('tls')['uri'] as string;
    client = new Connection({ url, tls: { ca: first?.ca } });
    expect(url).toMatch(/^amqps:\/\/app:\w+@172\.27\.4\.9:5671\//);
    expect(await client.basicGet('orders')).toBeUndefined();
  });

  it('rejects a version whose key does not match, and keeps its certificate and key', async () => {
    const { code, output } = await apply('unfit');
    expect(output.replace(/\s+/g, ' ')).toContain('the key does not belong to the first certificate');
    expect([code, await shown()]).toEqual([1, fingerprintOf(first)]);
  });

  it('takes a new version without cutting a connection, and no key reaches Terraform', async () => {
    const channel = await client.acquire();
    const { code, output } = await apply('v2');
    expect(code, output).toBe(0);
    expect(await shown()).toBe(fingerprintOf(second));
    expect(await channel.basicGet('orders')).toBeUndefined();
    const state = read(join(environments.directory, 'terraform.tls.tfstate'));
    expect((await environments.plan('tls')).output).not.toMatch(HOST_WARNING);
    expect(state + environments.transcript).not.toContain(second?.key.split('\n')[2]);
  });

  it('accepts a previous version again', async () => {
    const { code, output } = await apply('v1');
    expect(code, output).toBe(0);
    expect(await shown()).toBe(fingerprintOf(first));
  });
});
