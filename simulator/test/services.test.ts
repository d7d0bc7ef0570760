import { AlicloudProvider, startAlicloudProvider } from '../lib';
import { HttpRequest } from '../lib/services/http';
import { MetadataService } from '../lib/services/metadata-service';
import { SecretStores } from '../lib/services/secret-stores';

const ADDRESS = '10.0.1.11';
const ROLES = '/latest/meta-data/ram/security-credentials/';

let provider: AlicloudProvider;
let metadata: MetadataService;

beforeAll(async () => {
  provider = await startAlicloudProvider();
  const vpc = await provider.add('alicloud_vpc', { cidr_block: '10.0.0.0/16' });
  const vswitch = await provider.add('alicloud_vswitch', {
    ...{ vpc_id: vpc, zone_id: 'cn-hangzhou-h', cidr_block: '10.0.1.0/24' },
  });
  await provider.add('alicloud_instance', {
    ...{ image_id: 'debian', instance_type: 'ecs.g8i.large', host_name: 'rabbit-1', private_ip: ADDRESS },
    ...{ vswitch_id: vswitch, http_tokens: 'required', role_name: 'brokers-node' },
    security_groups: [await provider.add('alicloud_security_group', { vpc_id: vpc })],
  });
  metadata = new MetadataService(provider);
});

afterAll(() => {
  provider.stop();
});

const ask = (path: string, headers: HttpRequest['headers'] = {}, more: Partial<HttpRequest> = {}) =>
  metadata.answer({ method: 'GET', path, query: {}, headers, from: ADDRESS, ...more });

function token(): string {
  const lifetime = { 'x-aliyun-ecs-metadata-token-ttl-seconds': '300' };
  return ask('/latest/api/token', lifetime, { method: 'PUT' }).body as string;
}

describe('the metadata service', () => {
  it('answers an instance that must have a token only with one', () => {
    expect(ask('/latest/meta-data/region-id').status).toBe(403);
    expect(ask('/latest/meta-data/region-id', { 'x-aliyun-ecs-metadata-token': 'guessed' }).status).toBe(403);
    const headers = { 'x-aliyun-ecs-metadata-token': token() };
    expect(ask('/latest/meta-data/region-id', headers)).toEqual({ status: 200, body: 'cn-hangzhou' });
    expect(ask('/latest/meta-data/hostname', headers).body).toBe('rabbit-1');
    expect(ask('/latest/meta-data/moon', headers).status).toBe(404);
  });

  it('knows nobody else', () => {
    const headers = { 'x-aliyun-ecs-metadata-token': token() };
    expect(ask('/latest/meta-data/region-id', headers, { from: '10.0.1.12' }).status).toBe(403);
  });
});

describe('stores of secrets', () => {
  const securityToken = (): string => {
    const headers = { 'x-aliyun-ecs-metadata-token': token() };
    const role = ask(ROLES, headers).body as string;
    const keys = JSON.parse(ask(`${ROLES}${role}`, headers).body as string) as { SecurityToken: string };
    return keys.SecurityToken;
  };
  const fetchSecret = (action: string, query: HttpRequest['query'], given = securityToken()) =>
    new SecretStores(provider, (known) => metadata.knows(known)).answer({
      ...{ method: 'POST', path: '/', query, from: ADDRESS },
      headers: { 'x-acs-action': action, 'x-acs-security-token': given },
    });

  it('give a secret to an instance with a role', async () => {
    await provider.add('alicloud_kms_secret', {
      ...{ secret_name: 'cookie', secret_data: 'of KMS', version_id: 'v1' },
    });
    await provider.add('alicloud_oos_secret_parameter', { secret_parameter_name: 'cookie', value: 'of OOS' });
    expect(fetchSecret('GetSecretValue', { SecretName: 'cookie' }).body).toMatchObject({
      SecretData: 'of KMS',
      SecretDataType: 'text',
    });
    expect(fetchSecret('GetSecretParameter', { Name: 'cookie', WithDecryption: 'true' }).body).toMatchObject({
      Parameter: { Value: 'of OOS' },
    });
  });

  it('reject a request for a missing secret, and a caller without a role', () => {
    expect(fetchSecret('GetSecretValue', { SecretName: 'moon' })).toMatchObject({
      status: 404,
      body: { Code: 'Forbidden.ResourceNotFound' },
    });
    expect(fetchSecret('GetSecretValue', { SecretName: 'cookie' }, 'guessed').status).toBe(403);
  });
});
