import { TerraformStack, Testing } from 'cdktf';
import { commandsOf, SCRIPTS_DIRECTORY } from '../../../lib/core/model/hosts/service';
import { packScripts } from '../../../lib/core/node/archive';
import { deliveredFiles } from '../../../lib/core/node/bundle';
import { Secret } from '../../../lib/core/secret';
import { RabbitMqCluster } from '../../../lib/rabbitmq/cluster';
import { RabbitMqVersion } from '../../../lib/rabbitmq/versions/version';
import { FakePlatform } from '../../proxy/fake-platform';
import { certificateFor } from '../certificates';

/** Matches `/opt/brokers/bin/NAME`. */
const FULL_PATH = new RegExp(`${SCRIPTS_DIRECTORY}/([\\w-]+)`, 'g');
/** Matches a line `. "${0%/*}/NAME"`, by which a script sources another of its folder. */
const SOURCED_NEIGHBOUR = /^\. "\$\{0%\/\*\}\/([\w-]+)"/gm;

function findScriptNames(text: string, pattern: RegExp): string[] {
  return [...text.matchAll(pattern)].map(([, name = '']) => name);
}

const platform = new FakePlatform();
const stack = new TerraformStack(Testing.app(), 'stack');
const tls = { ...certificateFor('mq.example.com'), serverName: 'mq.example.com' };
const cluster = new RabbitMqCluster(stack, 'orders', { platform, tls });
cluster.addUser('app', { password: Secret.generate(stack, 'app') });

describe('a broker as a service', () => {
  const { operations, scripts, command, healthCheck } = platform.service(0);
  const { joinedCommand, leaveCommand, settleCommand } = platform.group;
  const installed = packScripts(scripts).map(({ name }) => name);

  it('installs every script that one of its commands runs', () => {
    const ofGroup = [joinedCommand, leaveCommand, settleCommand].map((each) => each ?? []);
    const commands = [command, healthCheck.command, ...commandsOf(operations), ...ofGroup];
    const run = findScriptNames(commands.flat().join(' '), FULL_PATH);
    expect(run).toContain('rabbitmq-node');
    expect(installed).toEqual(expect.arrayContaining(run));
  });

  it.each([
    { how: 'calls', pattern: FULL_PATH, example: 'rabbitmq-health' },
    { how: 'sources', pattern: SOURCED_NEIGHBOUR, example: 'rabbitmq-declared' },
  ])('installs every script that another one $how', ({ pattern, example }) => {
    const needed = scripts.flatMap(({ text }) => findScriptNames(text, pattern));
    expect(needed).toContain(example);
    expect(installed).toEqual(expect.arrayContaining(needed));
  });

  it('defaults to three nodes of the newest series', () => {
    expect([cluster.nodes.length, cluster.version]).toEqual([3, RabbitMqVersion.V4_3]);
  });

  it('checks before it stops, drains, and spreads leaders over the nodes at the end', () => {
    expect(operations.mayStop).toEqual(['/opt/brokers/bin/rabbitmq-node', 'may-stop']);
    expect(operations.beforeStop).toEqual(['/opt/brokers/bin/rabbitmq-node', 'drain']);
    expect(settleCommand).toEqual(['/opt/brokers/bin/rabbitmq-node', 'settle']);
  });

  it('restarts for a changed cookie, and leaves passwords to the files that contain them', () => {
    const [host] = platform.group.hosts;
    if (host === undefined) throw new Error('no host');
    const [manifest] = deliveredFiles(host, platform.service(0));
    expect(manifest?.text.match(/^.*\/secrets\/.*$/gm)).toEqual([
      '0400 root none /etc/brokers/secrets/administrator-password',
      '0400 root none /etc/brokers/secrets/tls-key',
      expect.stringMatching(/^0400 root none \/etc\/brokers\/secrets\/user-app/) as string,
      '0400 root restart /etc/brokers/secrets/erlang-cookie',
    ]);
  });
});

it('gives a broker every Erlang module that another one imports', () => {
  const { scripts } = platform.service(0);
  const imported = scripts.flatMap(({ text }) => findScriptNames(text, /-import\((rabbitmq_\w+)/g));
  expect(imported).toContain('rabbitmq_items');
  expect(scripts.map(({ name }) => name)).toEqual(expect.arrayContaining(imported));
});
