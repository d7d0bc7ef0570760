import { TerraformStack } from 'cdktf';
import { evaluatedEnvironment } from '../../lib/rollout/status/agent-environment';
import { takeRequest } from '../../lib/docker/agent/request';
import { HaproxyListener } from '../../lib/proxy/haproxy-listener';
import { HaproxyPair } from '../../lib/proxy/haproxy-pair';
import { RabbitMqCluster } from '../../lib/rabbitmq/cluster';
import { RabbitMqVersion } from '../../lib/rabbitmq/version';
import { Secret } from '../../lib/core/secret';
import { provisionersOf } from './agent-view';
import { platformIn, resourcesOf, stack } from './fixture';

/** Most bytes of a variable with its name that Linux starts a process with: MAX_ARG_STRLEN of <linux/binfmts.h>. */
const MOST_BYTES = 131_072;
const USERS = 300;

/** Seven nodes with as many queues as the diff shows in one text, and many users. */
function large(): TerraformStack {
  const s = stack();
  const platform = platformIn(s);
  const cluster = new RabbitMqCluster(s, 'orders', { platform, nodes: 7, version: RabbitMqVersion.V4_3 });
  for (let number = 1; number <= 200; number++) {
    const queue = `queue-${number}`;
    cluster.addQueue(queue);
    cluster.addBinding({ source: 'amq.topic', destination: queue, routingKey: `key.${number}.#` });
  }
  for (let number = 1; number <= USERS; number++) {
    cluster.addUser(`user-${number}`, { password: Secret.generate(s, `password-${number}`) });
  }
  new HaproxyPair(s, 'front', { platform, listeners: [HaproxyListener.amqp(cluster)] });
  return s;
}

describe('the environment of the agent', () => {
  const resources = resourcesOf(large());
  const processes = Object.keys(resources['terraform_data'] ?? {}).flatMap((id) =>
    provisionersOf(resources, id).map(({ command, environment }) => ({
      action: command.split(' ').at(-1) ?? '',
      environment: evaluatedEnvironment(resources, environment),
    })),
  );

  it('fits for seven nodes with many users and queues', () => {
    const actions = new Set(processes.map(({ action }) => action));
    expect(actions).toEqual(
      new Set([
        'begin',
        'preflight',
        'first-start',
        'remove',
        'leave',
        'roll-out',
        'remove-others',
        'remove-platform',
      ]),
    );
    for (const { action, environment } of processes) {
      for (const [name, value] of Object.entries(environment)) {
        // A secret that is generated has 64 digits, somewhat fewer than the expression that stands for it here.
        expect([`${action} ${name}`, Buffer.byteLength(`${name}=${value}`)]).toEqual([
          `${action} ${name}`,
          expect.toSatisfy((bytes: number) => bytes < MOST_BYTES) as unknown,
        ]);
      }
    }
  });

  it('has secrets where containers are made or changed, in variables of their own, and nowhere else', () => {
    const naming = (value: string): boolean => value.includes('.password-1.');
    const having = processes.flatMap(({ action, environment }) =>
      Object.entries(environment)
        .filter(([, value]) => naming(value) || naming(Buffer.from(value, 'base64').toString('utf8')))
        .map(([name]) => `${action} ${name}`),
    );
    expect(having.sort()).toEqual(
      ['first-start', 'roll-out'].flatMap((action) =>
        [0, 1, 2, 3, 4, 5, 6].map((host) => `${action} BROKERS_SECRETS_${host}_0`),
      ),
    );
  });

  it('has no secret left once it was read, so that no process of the agent has one', () => {
    const { environment = {} } =
      processes.find((each) => each.action === 'roll-out' && 'BROKERS_FILES_6_0' in each.environment) ?? {};
    const variables = { ...environment, PATH: '/bin' };
    const request = takeRequest(variables);
    expect(Object.keys(request.secrets('orders-7', 'rabbitmq'))).toHaveLength(USERS + 2);
    expect(Object.keys(variables).sort()).toEqual(['BROKERS_GROUP', 'PATH']);
  });
});

it('is missing a variable when Terraform did not start the agent', () => {
  expect(() => takeRequest({})).toThrow('the agent is started by Terraform: BROKERS_GROUP is not set');
});
