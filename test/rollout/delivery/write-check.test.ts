import { App, TerraformStack, Testing } from 'cdktf';
import { join } from 'node:path';
import { TerraformData } from '../../../lib/core/terraform/blocks/terraform-data';
import { checkWrites } from '../../../lib/rollout/delivery/write-check';
import { TerraformFolder } from '../../core/terraform/folder';
import { ROOT } from '../../docs/repository';

const MODULE = join(ROOT, 'dist/lib/rollout/agent/health/write-failure.js');

/** Renders a roll-out that ends with `failure`, and a step that follows it. */
function render(failure: string | undefined): object {
  const stack = new TerraformStack(new App(), 'prod');
  const record = `require(process.env.MODULE).recordWriteFailure('mq', process.env.FAILURE || undefined)`;
  const rollOut = new TerraformData(stack, 'roll-out', {
    triggersReplace: failure ?? 'none',
    provisioners: [
      {
        type: 'local-exec',
        command: `sleep 1 && node -e "${record}"`,
        environment: { MODULE, FAILURE: failure ?? '' },
      },
    ],
  });
  new TerraformData(stack, 'ports', { triggersReplace: `\${${rollOut.address}.id}` });
  checkWrites(stack, 'mq', rollOut);
  const { resource, locals, output } = JSON.parse(Testing.synth(stack, true)) as Record<string, object>;
  return { resource, locals, output };
}

it('fails the apply after the later steps, and holds up neither the next plan nor the fix', () => {
  const folder = new TerraformFolder();
  onTestFinished(() => {
    folder.remove();
  });
  folder.write(render('clients cannot write: a disk alarm'));
  expect(() => {
    folder.apply();
  }).toThrow('mq has all its changes, but clients cannot write: a disk alarm');
  expect(folder.addresses()).toEqual(['terraform_data.ports', 'terraform_data.roll-out']);
  expect(folder.plan()).toBe('empty');
  folder.write(render(undefined));
  folder.apply();
  expect(folder.plan()).toBe('empty');
});
