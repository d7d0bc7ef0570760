import { MachineNetwork } from '../../simulator/lib';
import { engineImages } from '../../scripts/engine-images';
import { CurrentEngine } from '../../test/e2e/engine/current-engine';
import { useProgram } from '../../test/e2e/engine/program';
import { expectBackAfterRestart, runningOn } from '../../test/e2e/engine/restart';
import { Deployment } from '../../test/e2e/support/deployment';

const PREFIX = 'e2e-current-services';
const SUBNET = '172.31.113.0/24';
/**
 * The services of these hosts share another container's network, and the engine may start that container
 * after them.
 */
const PROGRAM = `
  import { App, TerraformStack } from 'cdktf';
  import { DockerPlatform, Images, ValkeyReplication } from 'cdktf-brokers';

  const app = new App();
  const stack = new TerraformStack(app, 'local');
  const images = Images.onEngine({ valkey: '${engineImages().valkey}' });
  const platform = new DockerPlatform(stack, 'docker', { subnet: '172.29.1.0/24', images });
  new ValkeyReplication(stack, 'cache', { platform, memoryMiB: 128, downAfterMilliseconds: 10_000 });
  app.synth();`;

it('hosts with several services are healthy again after a restart of a current Docker', async () => {
  const deployment = new Deployment({ prefix: `${PREFIX}-stack`, subnet: SUBNET });
  const network = await MachineNetwork.create(PREFIX, SUBNET);
  const engine = await CurrentEngine.start(network, '172.31.113.11');
  onTestFinished(async () => {
    await network.remove();
    await deployment.remove();
    engine.remove();
  });
  await engine.load(engineImages().valkey);
  deployment.environment = engine.environment;
  useProgram(deployment, PROGRAM);
  await deployment.mustApply();
  expect(await runningOn(engine)).toContain('cache-3-sentinel');
  await expectBackAfterRestart(engine, deployment);
});
