import { writeFileSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { must } from '../../scripts/command';
import { containers } from '../../test/e2e/support/containers';
import { Deployment, Outputs } from '../../test/e2e/support/deployment';
import { joinLines } from '../../test/e2e/support/terraform-output';
import { connect, drain, open, publish } from '../../test/e2e/support/traffic';
import { frugalImages } from '../../test/e2e/support/test-images';

const PREFIX = 'e2e-own';
const BROKER = `${PREFIX}-rabbitmq-1`;
const MESSAGES = 100;

/** Creates the same stack in a separate checkout. */
function checkout(): Deployment {
  const made = new Deployment({
    prefix: PREFIX,
    subnet: '172.30.21.0/24',
    hosts: 1,
    frontEnd: 'none',
    rabbitmqImage: frugalImages().rabbitmq,
  });
  // Without a state file, a test deployment first removes everything that has its prefix.
  writeFileSync(made.stateFile, '');
  return made;
}

const first = checkout();
const second = checkout();
let outputs: Outputs;

beforeAll(async () => {
  await first.mustApply();
  outputs = await first.outputs();
  const connection = open(outputs);
  await publish(connection, 'orders', MESSAGES);
  await connection.close();
});

afterEach(() => {
  vi.unstubAllEnvs();
});

afterAll(async () => {
  await second.remove();
  await first.remove();
});

it('a stack whose container and network were pruned gets them back from its own checkout, with its messages', async () => {
  await must('docker', 'stop', BROKER);
  await must('docker', 'rm', BROKER);
  await must('docker', 'network', 'rm', `${PREFIX}-brokers`);
  await first.mustApply();
  const connection = connect(outputs);
  expect(await connection.queueDeclare({ queue: 'orders', passive: true })).toMatchObject({
    messageCount: MESSAGES,
  });
  await connection.close();
});

describe('a stack that runs from another checkout', () => {
  it('is left alone by a deploy, which says so, and by the destroy after it', async () => {
    const before = await containers([BROKER]);
    const volumes = (await first.leftovers()).filter((name) => name.endsWith('-data'));
    expect(volumes).toHaveLength(1);
    const { code, output } = await second.apply();
    expect(code).not.toBe(0);
    expect(joinLines(output)).toContain(
      `1 container, 1 network, 1 volume of ${PREFIX}-brokers already exist on this Docker engine, and were not created from this Terraform state`,
    );
    const destroyed = await second.applyDestroy();
    expect(destroyed.code, destroyed.output).toBe(0);
    expect(await containers([BROKER])).toEqual(before);
    expect(await first.leftovers()).toEqual(expect.arrayContaining(volumes));
    expect((await first.plan()).output).toContain('No changes.');
  });

  it('is taken over on purpose, with its messages and another password', async () => {
    vi.stubEnv('BROKERS_TAKE_OVER', /BROKERS_TAKE_OVER=(\S+)/.exec(second.transcript)?.[1]);
    await second.mustApply();
    const taken = await second.outputs();
    expect(taken.administrator_password).not.toBe(outputs.administrator_password);
    const connection = connect(taken);
    expect((await drain(connection, 'orders', MESSAGES)).size).toBe(MESSAGES);
    await connection.close();
    expect((await second.plan()).output).toContain('No changes.');
  });

  it('is no longer what the first checkout destroys', async () => {
    const before = await containers([BROKER]);
    await first.applyDestroy();
    expect(await containers([BROKER])).toEqual(before);
  });
});
