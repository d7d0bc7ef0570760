import { writeFileSync } from 'node:fs';
import { afterEach, describe, expect, it } from 'vitest';
import { stretched } from '../../scripts/time-limit';
import { must } from '../../scripts/command';
import { Deployment, Settings } from '../../test/e2e/support/deployment';
import { engineImages } from '../../scripts/engine-images';
import { rollOutDeployment } from '../../test/e2e/support/roll-out-deployment';
import { joinLines } from '../../test/e2e/support/terraform-output';
import { frugalImages, provideSeries } from '../../test/e2e/support/test-images';

const PREFIX = 'e2e-f';
const SUBNET = '172.30.12.0/24';
let deployment: Pick<Deployment, 'remove' | 'leftovers'> | undefined;

function prepare(settings: Partial<Settings>): Deployment {
  const prepared = new Deployment({
    prefix: PREFIX,
    subnet: SUBNET,
    rabbitmqImage: frugalImages().rabbitmq,
    ...settings,
  });
  deployment = prepared;
  return prepared;
}

/** Runs a deploy that must fail. Returns its output on one line, because Terraform wraps its errors. */
async function failingDeploy(settings: Partial<Settings>, prepared = prepare(settings)): Promise<string> {
  const result = await prepared.apply();
  expect(result.code).not.toBe(0);
  expect(result.output).not.toContain('Apply complete!');
  return joinLines(result.output);
}

/** Destroys `prepared` and expects that none of its resources remain on the engine. */
async function destroyed(prepared: Deployment): Promise<void> {
  const { code, output } = await prepared.applyDestroy();
  expect(code, output).toBe(0);
  expect(await prepared.leftovers()).toEqual([]);
}

afterEach(async () => {
  await deployment?.remove();
  expect(await deployment?.leftovers()).toEqual([]);
});

describe('a first deploy that is killed', () => {
  it('leaves nothing that a destroy does not remove, and else is gone on with by the next one', async () => {
    const prepared = prepare({ hosts: 1 });
    const made = (name: string): RegExp => new RegExp(`${PREFIX}-${name}: create\n`);
    // The network exists on the engine, but is not in the Terraform state. A provider that is frozen before
    // the first start may still have an image or volume to create, and then no container would appear.
    await prepared.deployUntil(made('rabbitmq-1'), [made('brokers'), /rabbitmq_first-start_\S+: Creating/]);
    expect(prepared.transcript).not.toMatch(/docker_network\.\S+: Creation complete/);
    expect(await prepared.leftovers()).toEqual(
      expect.arrayContaining([`${PREFIX}-rabbitmq-1`, `${PREFIX}-brokers`]),
    );
    await destroyed(prepared);
    await prepared.deployUntil(/rabbitmq_bootstrap_\S+: Provisioning with/);
    await prepared.mustApply();
    await destroyed(prepared);
  });
});

describe('a deploy that cannot work fails with a sentence', () => {
  it('when the engine is unreachable', async () => {
    const prepared = prepare({ engine: 'unix:///nonexistent/docker.sock' });
    const output = await failingDeploy({}, prepared);
    expect(output).toMatch(/unix:\/\/\/nonexistent\/docker\.sock/);
    expect(output).toMatch(/Docker (server|daemon)/);
    prepared.change({ engine: undefined as never });
  });

  it('when the subnet is taken', async () => {
    await must('docker', 'network', 'create', '--subnet', '172.30.12.128/25', 'e2e-taken');
    try {
      expect(await failingDeploy({})).toContain(
        `subnet ${SUBNET} is taken: Docker network e2e-taken has 172.30.12.128/25; choose another subnet`,
      );
    } finally {
      await must('docker', 'network', 'rm', 'e2e-taken');
    }
  });

  it('when a host name is taken, before anything is made', async () => {
    const [name, label] = [`${PREFIX}-proxy-1`, 'cdktf-brokers.stack=messaging'];
    const { proxy } = engineImages();
    const prepared = prepare({});
    // Terraform treats an empty file as no state. Without the file, the test's deploy would first remove
    // everything that has this prefix.
    writeFileSync(prepared.stateFile, '');
    await must('docker', 'create', '--name', name, '--label', label, proxy);
    try {
      expect(await failingDeploy({}, prepared)).toContain(
        `host name ${name} is taken: a container of that name on this engine belongs to stack messaging; choose another name`,
      );
      expect(await prepared.leftovers()).toEqual([name]);
    } finally {
      await must('docker', 'rm', '--volumes', name);
    }
  });

  it('when an image is missing', async () => {
    const image = 'cdktf-brokers/no-such-image:0';
    expect(await failingDeploy({ rabbitmqImage: image })).toContain(`image ${image} is not on the engine`);
  });

  it('when a broker does not start, quoting its reason', async () => {
    const settings = { hosts: 1, readyTimeoutSeconds: stretched(20), userLines: ['log.consle.level = info'] };
    expect(await failingDeploy(settings)).toMatch(
      /rabbitmq is not healthy after \d+ s: container e2e-f-rabbitmq-1 .*: You've tried to set log\.consle\.level, but there is no setting with that name/,
    );
  });

  it('when no upgrade leads to the declared series, with the way, and nothing is stopped', async () => {
    const { proxy, rabbitmq, rabbitmqVersion } = engineImages();
    const older = { rabbitmq: await provideSeries('4.0'), proxy };
    const single = rollOutDeployment({
      ...{ prefix: PREFIX, subnet: SUBNET, hosts: 1, proxies: false },
      ...{ version: '4.0', images: older },
    });
    deployment = single;
    await single.mustApply();
    const started = (): Promise<string> =>
      must('docker', 'inspect', '--format', '{{.Id}} {{.State.StartedAt}}', `${PREFIX}-rabbitmq-1`);
    const before = await started();
    single.change({ version: rabbitmqVersion, images: { rabbitmq, proxy } });
    const refused = await single.apply();
    expect(refused.code).not.toBe(0);
    expect(joinLines(refused.output)).toMatch(
      /rabbitmq-1: RabbitMQ 4\.0\.\d+ cannot be upgraded to 4\.3: go to 4\.2 first, enable all stable feature flags there, then to 4\.3/,
    );
    expect(await started()).toBe(before);
  });

  it('when one node has another cookie, naming that node', async () => {
    const readyTimeoutSeconds = stretched(45);
    const prepared = prepare({ strangerHost: `${PREFIX}-rabbitmq-3`, readyTimeoutSeconds });
    const output = await failingDeploy({}, prepared);
    expect(output).toContain(`${PREFIX}-rabbitmq is not healthy after ${readyTimeoutSeconds} s`);
    expect(output).toContain(`${PREFIX}-rabbitmq-3 rejects this node: its Erlang cookie differs`);
  });
});
