import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CloudApi } from '../../../lib/alicloud/agent/api/cloud-api';
import * as credentials from '../../../lib/alicloud/agent/api/credentials';
import { DeclaredZone } from '../../../lib/alicloud/agent/input';
import { bindZone, recordZone } from '../../../lib/alicloud/agent/zone-bindings';
import { INPUT_VARIABLE } from '../../../lib/rollout/agent/input';

const REGION = 'cn-hangzhou';

function declareZone(...ids: readonly string[]): DeclaredZone {
  return { id: 'zone-1', name: 'mq.internal', vpcs: ids.map((vpcId) => ({ vpcId, regionId: REGION })) };
}

it('unbinds a VPC that is removed from the code, and keeps one that others have bound', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'brokers-zone-'));
  onTestFinished(() => {
    vi.restoreAllMocks();
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true });
  });
  vi.stubEnv('TF_DATA_DIR', folder);
  const boundVpcs = ['vpc-kept', 'vpc-removed', 'vpc-of-others'];
  vi.spyOn(credentials, 'findWorkingCredentials').mockResolvedValue({} as never);
  const request = vi
    .spyOn(CloudApi.prototype, 'request')
    .mockResolvedValue({ BindVpcs: { Vpc: boundVpcs.map((VpcId) => ({ VpcId, RegionId: REGION })) } });

  recordZone(declareZone('vpc-kept', 'vpc-removed'));
  const input = { zone: declareZone('vpc-kept', 'vpc-added'), boundVpcs };
  await bindZone({ [INPUT_VARIABLE]: JSON.stringify(input) }, { print: () => undefined });

  expect(request.mock.lastCall).toMatchObject([
    'BindZoneVpc',
    { Vpcs: [{ VpcId: 'vpc-kept' }, { VpcId: 'vpc-added' }, { VpcId: 'vpc-of-others' }] },
  ]);
});
