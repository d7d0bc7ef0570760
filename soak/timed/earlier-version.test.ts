import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { ROOT } from '../../scripts/load';
import { must } from '../../scripts/command';
import { engineImages } from '../../scripts/engine-images';
import { Deployment } from '../../test/e2e/support/deployment';
import { deployedAt } from '../../test/e2e/support/earlier-version';
import { expectOneAfterTheOther, linesOfHosts } from '../support/rolled-hosts';
import { expectServed, SteadyTraffic } from '../../test/e2e/support/steady-traffic';
import { joinLines } from '../../test/e2e/support/terraform-output';
import { provideSeries } from '../../test/e2e/support/test-images';

/** The last commit in which Terraform managed each container as a resource of its own. */
const COMMIT = 'f50f43c';
const PREFIX = 'e2e-earlier';
const HOSTS = ['rabbitmq-1', 'rabbitmq-2', 'rabbitmq-3', 'proxy-1', 'proxy-2'].map(
  (name) => `${PREFIX}-${name}`,
);

interface State {
  readonly resources: readonly { readonly mode: string; readonly type: string; readonly name: string }[];
}

const deployment = new Deployment({ prefix: PREFIX, subnet: '172.30.15.0/24' });
const outputs = deployedAt(COMMIT, deployment, async () => {
  deployment.change({ rabbitmqImage: await provideSeries('4.0') });
});

async function containers(): Promise<readonly string[]> {
  return (await must('docker', 'inspect', '--type=container', '--format', '{{.Id}}', ...HOSTS)).split('\n');
}

function managed(type: string): readonly string[] {
  const { resources } = JSON.parse(readFileSync(deployment.stateFile, 'utf8')) as State;
  return resources.filter((each) => each.mode === 'managed' && each.type === type).map(({ name }) => name);
}

describe(`a cluster that commit ${COMMIT} deployed`, () => {
  it('keeps running when the declared series is too new for it, and the deploy prints the upgrade path', async () => {
    const before = await containers();
    deployment.use(`${ROOT}/dist/test/e2e/app.js`);
    const { rabbitmq } = engineImages();
    deployment.change({ rabbitmqImage: rabbitmq, rabbitmqVersion: '4.3' });
    const traffic = new SteadyTraffic(outputs(), 'orders');
    const { code, output } = await deployment.apply();
    expect(code).not.toBe(0);
    expect(joinLines(output)).toMatch(/RabbitMQ 4\.0\.\d+ cannot be upgraded to 4\.3: go to 4\.2 first/);
    await traffic.goesOn();
    await expectServed('a refused upgrade', traffic);
    expect(await containers()).toEqual(before);
  });

  it('is taken over with its data, its network and its secrets, one container at a time, while it stays available', async () => {
    const old = await containers();
    const said = deployment.transcript.length;
    deployment.change({ rabbitmqImage: await provideSeries('4.0'), rabbitmqVersion: '4.0' });
    const traffic = new SteadyTraffic(outputs(), 'orders');
    await deployment.mustApply();
    await expectServed("another version's containers made anew", traffic);

    const log = deployment.transcript.slice(said);
    const lines = linesOfHosts(log, PREFIX);
    expectOneAfterTheOther(lines, HOSTS.slice(0, 3), /rabbitmq-\d: replaced \(all\)$/);
    expect(lines.filter((line) => /proxy-\d: replaced \(all\)$/.test(line))).toHaveLength(2);
    expect(log).not.toMatch(/docker_(container|network|volume)\.\S+: (Creating|Modifying|Destroying)/);
    expect((await containers()).filter((id) => old.includes(id))).toEqual([]);
    expect(managed('docker_container')).toEqual([]);
    expect(await deployment.outputs()).toEqual(outputs());
  });

  it('is done with that: the next diff shows no changes', async () => {
    expect((await deployment.plan()).output).toContain('No changes.');
  });
});
