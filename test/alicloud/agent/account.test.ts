// Runs the checks of an account against the simulator's API.
import { Account } from '../../../lib/alicloud/agent/account/account';
import { checkAccount } from '../../../lib/alicloud/agent/account/findings';
import { WantedMachine } from '../../../lib/alicloud/agent/account/request';
import { CloudApi } from '../../../lib/alicloud/agent/cloud-api';
import { provenCredentials } from '../../../lib/alicloud/agent/credentials';
import { deployStatements } from '../../../lib/alicloud/agent/permissions/deploy-policy';
import { policyDocument } from '../../../lib/alicloud/agent/permissions/policy-document';
import { AlicloudProvider, parsePolicies, startAlicloudProvider } from '../../../simulator/lib';
import { FakeEngine } from '../../docker/fake-engine';

const REGION = 'cn-hangzhou';
const ESSD = { category: 'cloud_essd', size: 40 };
const MACHINE: WantedMachine = {
  name: 'prod-1',
  zone: 'cn-hangzhou-h',
  type: 'ecs.g8i.large',
  image: 'ubuntu_24_04_x64_20G_alibase_20260828.vhd',
  payment: 'pay-as-you-go',
  systemDisk: ESSD,
  dataDisk: ESSD,
};
const RESOURCES = [
  { type: 'alicloud_vpc_ha_vip', name: 'vip', values: {} },
  { type: 'alicloud_ram_role', name: 'role', values: { role_name: 'prod-images-${local.digest}' } },
];
const POLICY = policyDocument(deployStatements(RESOURCES, [{ needsApi: true }]));

let provider: AlicloudProvider;
let api: Account['api'];

beforeAll(async () => {
  provider = await startAlicloudProvider();
  const variables = provider.environment;
  const credential = await provenCredentials(variables, REGION);
  api = (service) => new CloudApi(service, { region: REGION, credential, variables });
});

beforeEach(() => {
  provider.faults.clear();
});

afterAll(() => {
  provider.stop();
});

/** Returns the warnings and failures. */
async function check({ machines = [MACHINE], policy = POLICY, ask = api } = {}): Promise<readonly string[]> {
  provider.faults.add({ kind: 'policy', statements: parsePolicies(policy) });
  const request = { stack: 'prod', region: REGION, needsApi: true, machines };
  const { findings } = await checkAccount(
    { request, resources: RESOURCES, api: ask, oss: () => expect.unreachable() },
    { isDeploy: false, engine: new FakeEngine(() => ({})), ignored: [] },
  );
  return findings.flatMap(({ topic, verdict, text }) =>
    verdict === 'ok' ? [] : `${topic} ${verdict}: ${text}`,
  );
}

describe('the check of an account', () => {
  it('passes with the printed policy, for a type that takes only ESSDs', async () => {
    expect(await check()).toEqual([]);
  });

  it('rejects a policy that limits ram:ListTagResources to names', async () => {
    const policy = POLICY.replace(',"ram:ListTagResources"', '').replace(
      '"ram:GetRole"',
      '$&,"ram:ListTagResources"',
    );
    expect(await check({ policy })).toEqual([
      'permissions FAILED: user/deployer may not call ram:ListTagResources on all resources',
    ]);
  });

  it('warns of the policy of another stack', async () => {
    expect(await check({ policy: POLICY.replaceAll('prod-', 'staging-') })).toEqual([
      'permissions warning: user/deployer may call ram:CreateRole, ram:GetRole only on other resources',
    ]);
  });

  it('rejects a policy that allows everything except changes to RAM', async () => {
    const Statement = [
      { Effect: 'Allow', NotAction: ['ram:*', 'ims:*'], Resource: '*' },
      { Effect: 'Allow', Action: ['*:List*', '*:Get*'], Resource: 'acs:*:*:*:*' },
    ];
    expect(await check({ policy: JSON.stringify({ Statement }) })).toEqual([
      'permissions FAILED: user/deployer may not call ram:CreateRole',
    ]);
  });

  it('asks for the data disks of each machine with its own system disk', async () => {
    const ssd = { category: 'cloud_ssd', size: 40 };
    const machines = [
      { ...MACHINE, systemDisk: ssd },
      { ...MACHINE, name: 'prod-2', dataDisk: ssd },
    ];
    expect(await check({ machines })).toEqual([
      'disks FAILED: cloud_ssd is not on sale as systemDisk of ecs.g8i.large',
      'disks warning: not checked: DescribeAvailableResource returned no data',
      'disks FAILED: cloud_ssd is not on sale as dataDisk of ecs.g8i.large',
    ]);
  });

  it('does not take a zone without any disks for one that is sold out', async () => {
    const empty = { AvailableZones: { AvailableZone: [{ ZoneId: MACHINE.zone, AvailableResources: {} }] } };
    const ask: Account['api'] = (service) => ({
      read: () => expect.unreachable(),
      request: async (action, parameters) =>
        parameters['DestinationResource'] === 'SystemDisk' ? empty : api(service).request(action, parameters),
    });
    expect(await check({ ask })).toEqual([
      'disks warning: not checked: DescribeAvailableResource returned no data',
    ]);
  });

  it.each([
    ['ecs:DescribeAvailableResource', 'instance type'],
    ['ecs:DescribeImages', 'machine image'],
    ['ecs:DescribeAccountAttributes', 'quotas'],
    ['ecs:DescribeInstanceTypes', 'quotas'],
    ['quotas:GetProductQuota', 'quotas'],
    ['sts:GetCallerIdentity', 'permissions'],
    ['ram:ListPoliciesForUser', 'permissions'],
    ['ram:GetPolicy', 'permissions'],
  ])('reports an empty answer to %s as not checked', async (action, topic) => {
    provider.faults.add({ kind: 'empty-answer', action });
    expect(await check()).toEqual([
      expect.stringMatching(`^${topic} warning: not checked: .* returned no data$`),
    ]);
  });
});
