import { expect, it, onTestFinished } from 'vitest';
import { eventually } from '../../scripts/command';
import { Servers } from '../../simulator/lib';
import { DeployedRow } from '../../test/e2e/contract/deployed-row';

const SUBNET = '172.25.187.0/24';

it('recovers RabbitMQ with inter-node TLS while two servers are off, and takes them back', async () => {
  const servers = await Servers.start('e2e-servers-alone', SUBNET, { count: 3 });
  onTestFinished(() => servers.remove());
  const cluster = await DeployedRow.of('rabbitmq', {
    ...{ prefix: 'e2e-ssh-alone', subnet: SUBNET, front: { hosts: 1 } },
    servers: { machines: servers.logins, sshConfig: servers.sshConfig },
  });
  onTestFinished(() => cluster.remove());
  cluster.change({ tls: { ...cluster.tls, betweenNodes: cluster.tls.shown } });
  await cluster.mustApply();
  const { endpoint } = await cluster.loginOf();
  const addresses = await Promise.all(servers.machines.map((machine) => machine.must('ip -o -4 address')));
  const survivor = servers.machines[addresses.findIndex((own) => own.includes(endpoint.replace(/:.*/, '/')))];
  if (survivor === undefined) throw new Error(`no server has the proxy at ${endpoint}`);
  const others = servers.machines.filter((machine) => machine !== survivor);

  await cluster.underTraffic('the loss of two servers', async (traffic) => {
    // The survivor may lag behind a majority of the other two, so it first becomes a part of every majority.
    await others[0]?.powerOff();
    await traffic.goesOn(2);
    await others[1]?.powerOff();
    cluster.changeComputer();
    console.log(await cluster.succeeds('recover', cluster.group, '--yes'));
    await traffic.goesOn(2);
    // The old servers first run without the survivor, so that their running brokers must notice the recovery.
    const filter = (flag: string): Promise<string> =>
      survivor.must(`iptables -w ${flag} INPUT -s ${others.map(({ address }) => address).join()} -j DROP`);
    await filter('-I');
    await Promise.all(others.map((machine) => machine.boot()));
    for (const machine of others)
      await eventually(
        'an old broker',
        120,
        () => machine.must(`bash -c ': </dev/tcp/${machine.address}/5672'`),
        2000,
      );
    await filter('-D');
    const status = await eventually('a healthy cluster', 120, () => cluster.succeeds('status'), 10_000);
    expect(status.match(/keeps its data from before a recovery/g)).toHaveLength(2);
  });
});
