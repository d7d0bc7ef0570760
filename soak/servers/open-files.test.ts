import { Servers } from '../../simulator/lib';
import { DeployedRow } from '../../test/e2e/contract/deployed-row';

const SUBNET = '172.25.141.0/24';

it('rejects more open files than a server allows, before any service starts', async () => {
  const servers = await Servers.start('e2e-servers-open-files', SUBNET, { count: 1 });
  onTestFinished(() => servers.remove());
  const cluster = await DeployedRow.of('rabbitmq', {
    ...{ prefix: 'e2e-ssh-open-files', subnet: SUBNET, front: { hosts: 1 } },
    props: { hosts: 1, openFiles: 1_000_000_000 },
    servers: { machines: servers.logins, sshConfig: servers.sshConfig },
  });
  onTestFinished(() => cluster.remove());
  expect(await cluster.errorOf({})).toMatch(
    /needs a limit of 1000000000 open files, .* at most (\d+)\. Set openFiles to \1 or less/,
  );
  expect(await servers.machines[0]?.must('docker ps --all --quiet')).toBe('');
});
