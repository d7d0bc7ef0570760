import { findDiskObstacles, findMachineObstacles } from '../../../lib/alicloud/agent/deletion';
import { FakeApi } from './fake-api';

it('checks 150 machines and disks with four requests, and names each that must stay', async () => {
  const ids = Array.from({ length: 150 }, (_, index) => String(index));
  const chargeOf = (id: string): string => (['20', '149'].includes(id) ? 'PrePaid' : 'PostPaid');
  let requests = 0;
  const api = new FakeApi((_, { InstanceIds, DiskIds, MaxResults = 10 }) => {
    requests++;
    const page = (JSON.parse((InstanceIds ?? DiskIds) as string) as string[])
      .slice(0, Number(MaxResults))
      .reverse();
    return {
      Instances: { Instance: page.map((id) => ({ InstanceId: id, InstanceChargeType: chargeOf(id) })) },
      Disks: { Disk: page.map((id) => ({ DiskName: `data-${id}`, DiskChargeType: chargeOf(id) })) },
    };
  });
  const machines = ids.map((id) => [`mq-${id}`, { instanceId: id, forceDelete: false }] as const);
  const reasons = [...(await findMachineObstacles(api, machines)), ...(await findDiskObstacles(api, ids))];
  expect(reasons.join().match(/\w+-\d+/g)).toEqual(['mq-20', 'mq-149', 'data-20', 'data-149']);
  expect(requests).toBe(4);
});
