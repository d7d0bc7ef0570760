// Runs the ZooKeeper recipe of docs/applications.md.
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { must } from '../../scripts/command';
import { readRecipe } from '../../test/e2e/applications/recipes';
import { DeployedRow } from '../../test/e2e/contract/deployed-row';
import { JavaApplication, JavaProject } from '../support/java-project';

const SUBNET = '172.31.142.0/24';
/** The provider listens only on this machine's address in the test network. Dubbo rejects loopback. */
const GATEWAY = '172.31.142.1';
const FOR_TESTS = [
  'dubbo.application.qos-enable=false',
  'dubbo.protocol.name=dubbo',
  `dubbo.protocol.host=${GATEWAY}`,
  // A consumer must find the provider in ZooKeeper, and not in the cache of an earlier consumer.
  'dubbo.application.enable-file-cache=false',
];

const project = new JavaProject();
let ensemble: DeployedRow;
let consumer: JavaApplication;

function startDubbo(name: string): JavaApplication {
  const options = readRecipe('ZooKeeper', 'Dubbo', 'text').trim().split(' ');
  // Dubbo relies on class verification to skip extensions whose optional dependencies are missing.
  return project.start('-XX:+BytecodeVerificationRemote', ...options, 'DubboGreeter', name);
}

async function expectGreeting(application: JavaApplication, name: string): Promise<void> {
  application.send(name);
  await expect(application.waitFor(`hello ${name}\n`)).resolves.toBeUndefined();
}

beforeAll(async () => {
  ensemble = await DeployedRow.of('zookeeper', { prefix: 'e2e-zookeeper-apps', subnet: SUBNET });
  await project.build(
    [
      'org.apache.dubbo:dubbo:3.3.7',
      'org.apache.curator:curator-x-discovery:5.9.0',
      'org.apache.zookeeper:zookeeper:3.9.5',
    ],
    join(__dirname, 'applications/DubboGreeter.java'),
  );
  await ensemble.outputOf({ tls: undefined });
  const jaas = await ensemble.succeeds('connect', ensemble.group, '--user', 'app', '--as', 'java');
  project.write('jaas.conf', jaas);
  const servers = jaas.match(/[\d.]+:2181/g) ?? [];
  const recipe = readRecipe('ZooKeeper', 'Dubbo', 'properties');
  const registry = recipe.replace(/SERVER(\d)/g, (_, number) => servers[Number(number) - 1] ?? '');
  project.write('dubbo.properties', registry, ...FOR_TESTS);
});

afterAll(async () => {
  await project.remove();
  await ensemble.remove();
});

describe('a Dubbo consumer', () => {
  it('finds and calls a provider', async () => {
    await startDubbo('provider').waitFor('provider is registered');
    consumer = startDubbo('consumer');
    await expectGreeting(consumer, 'first');
  });

  it('still calls it after a rolling restart', async () => {
    await ensemble.succeeds('restart', ensemble.group);
    await expectGreeting(consumer, 'again');
  });

  it('can start while the first server of its address does not respond', async () => {
    // A paused server never answers, so a client that picks it waits for its whole timeout.
    await must('docker', 'pause', ...ensemble.names(1));
    // Each consumer picks a server at random.
    await Promise.all([1, 2, 3, 4].map((number) => expectGreeting(startDubbo(`consumer-${number}`), 'late')));
  });
});
