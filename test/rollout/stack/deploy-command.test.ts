import { TerraformStack, Testing } from 'cdktf';
import { join } from 'node:path';
import { DockerPlatform, ZooKeeperEnsemble } from '../../../lib';
import { completeDeployCommands } from '../../../lib/rollout/stack/deploy-command';

it('names the stack in each deploy command, and lets cdktf skip the stacks that it uses', () => {
  const app = Testing.app();
  const [base, prod] = [new TerraformStack(app, 'base'), new TerraformStack(app, 'prod')];
  prod.addDependency(base);
  new ZooKeeperEnsemble(prod, 'zk', {
    platform: new DockerPlatform(prod, 'docker', { subnet: '172.30.0.0/24' }),
  });
  app.synth();
  const complete = (text: string, stack: string): string =>
    completeDeployCommands(text, join(app.outdir, 'stacks', stack));
  expect(complete('run npx cdktf deploy to use it', 'base')).toBe('run npx cdktf deploy base to use it');
  const whole = 'npx cdktf deploy prod --ignore-missing-stack-dependencies';
  for (const text of ['npx cdktf deploy', 'npx cdktf deploy prod', whole])
    expect(complete(text, 'prod')).toBe(whole);
});
