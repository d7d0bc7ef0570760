import { TerraformStack, Testing } from 'cdktf';
import { commandsOf, SCRIPTS_DIRECTORY } from '../../lib/core/model/service';
import { deliveredFiles } from '../../lib/core/node/bundle';
import { RabbitMqCluster } from '../../lib/rabbitmq/cluster';
import { RabbitMqVersion } from '../../lib/rabbitmq/version';
import { Secret } from '../../lib/core/secret';
import { FakePlatform } from '../proxy/fake-platform';

const platform = new FakePlatform();
const stack = new TerraformStack(Testing.app(), 'stack');
const cluster = new RabbitMqCluster(stack, 'orders', { platform, hosts: 3, version: RabbitMqVersion.V4_3 });
cluster.addUser('app', { password: Secret.generate(stack, 'app') });

describe('a broker as a service', () => {
  const { operations, scripts, command, healthCheck } = platform.service(0);
  const { joinedCommand, leaveCommand, settleCommand } = platform.group;

  it('ships the scripts that its commands name, and those that they call', () => {
    const shipped = scripts.map(({ name }) => `${SCRIPTS_DIRECTORY}/${name}`);
    const used = [
      ...[command, healthCheck.command, ...commandsOf(operations)],
      ...[joinedCommand, leaveCommand, settleCommand],
    ].map((words) => words?.[0]);
    const called = scripts.flatMap(({ text }) => text.match(/\/opt\/brokers\/bin\/[a-z-]+/g) ?? []);
    const sourced = scripts.flatMap(({ text }) => text.match(/(?<=^\. "\$\{0%\/\*\})\/[a-z-]+/gm) ?? []);
    const beside = sourced.map((path) => SCRIPTS_DIRECTORY + path);
    expect(beside).toContain(`${SCRIPTS_DIRECTORY}/rabbitmq-declared`);
    expect(shipped).toEqual(expect.arrayContaining([...used, ...called, ...beside]));
  });

  it('asks before it stops, drains, and spreads leaders over the nodes at the end', () => {
    expect(operations.mayStop).toEqual(['/opt/brokers/bin/rabbitmq-may-stop']);
    expect(operations.beforeStop).toEqual(['/opt/brokers/bin/rabbitmq-drain']);
    expect(settleCommand).toEqual(['/opt/brokers/bin/rabbitmq-settle']);
  });

  it('restarts for a changed cookie, and leaves passwords to the files that they stand in', () => {
    const [host] = platform.group.hosts;
    if (host === undefined) throw new Error('no host');
    const [manifest] = deliveredFiles(host, platform.service(0));
    expect(manifest?.text.match(/^.*\/secrets\/.*$/gm)).toEqual([
      '0400 root restart /etc/brokers/secrets/erlang-cookie',
      '0400 root none /etc/brokers/secrets/administrator-password',
      expect.stringMatching(/^0400 root none \/etc\/brokers\/secrets\/user-app/) as string,
    ]);
  });
});
