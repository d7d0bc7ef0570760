/** Deploys a cluster with many users that have passwords of their own. */
import { performance } from 'node:perf_hooks';
import { asLastDevice, declareDevices } from '../test/e2e/support/devices';
import { rollOutDeployment } from '../test/e2e/support/roll-out-deployment';
import { open } from '../test/e2e/traffic/rabbitmq';
import { assertNotInterrupted, BenchError } from './command';
import { deployPrograms } from './machine';
import { PREFIX } from './names';
import { Part, ratio } from './report';

const [FEW, MANY] = [1000, 10_000];

/** @throws Error when the last user cannot log in, or a second plan is not empty */
async function secondsFor(users: number): Promise<number> {
  assertNotInterrupted();
  const deployment = rollOutDeployment({
    prefix: `${PREFIX}users`,
    subnet: '172.30.224.0/24',
    proxies: false,
  });
  try {
    declareDevices(deployment.directory, users);
    const started = performance.now();
    await deployment.mustApply();
    const seconds = (performance.now() - started) / 1000;
    const connection = open(asLastDevice(await deployment.outputs()), 30_000);
    await connection.queueDeclare({ queue: 'orders', passive: true }).finally(() => connection.close());
    if (!(await deployment.plan()).output.includes('No changes.'))
      throw new BenchError('the second plan has changes');
    return seconds;
  } finally {
    await deployment.remove();
  }
}

export async function measureUsers(say: (line: string) => void): Promise<Part> {
  const times = [];
  for (const users of [FEW, MANY]) {
    times.push(await secondsFor(users));
    say(`  ${users} users are deployed`);
  }
  const [few, many] = [times.slice(0, 1), times.slice(1)];
  return {
    title: 'Users',
    method: ['The first deploy of three RabbitMQ nodes on Docker. Each user has a password of its own.'],
    programs: await deployPrograms(),
    measurements: [
      { what: 'deploy with 1,000 users', unit: 's', values: few },
      { what: 'deploy with 10,000 users', unit: 's', values: many },
    ],
    figures: [ratio('users: deploy with 10,000 / 1,000', many, few, { atMost: 10 })],
    remarks: [],
  };
}
