import { App, TerraformStack, Testing } from 'cdktf';
import { ForgottenResource } from '../../../lib/core/terraform/forgotten-resource';

it('a forgotten resource stays where it is, and asks for a Terraform that knows how', () => {
  const stack = new TerraformStack(new App(), 'stack');
  new ForgottenResource(stack, 'app-1', 'docker_container');
  expect(JSON.parse(Testing.synth(stack, true))).toMatchObject({
    removed: [{ from: 'docker_container.app-1', lifecycle: { destroy: false } }],
    terraform: { required_version: '>= 1.7' },
  });
});

it('a stack may ask for a later one', () => {
  const stack = new TerraformStack(new App(), 'stack');
  stack.addOverride('terraform.required_version', '>= 1.9');
  new ForgottenResource(stack, 'app-1', 'docker_container');
  expect(JSON.parse(Testing.synth(stack, true))).toMatchObject({ terraform: { required_version: '>= 1.9' } });
});
