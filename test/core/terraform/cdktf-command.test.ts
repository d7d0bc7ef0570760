import { App, TerraformStack } from 'cdktf';
import { isAskedFor } from '../../../lib/core/terraform/cdktf-command';

it.each([
  ['prod', ['prod']],
  ['*', ['prod', 'prod-2', 'test']],
  ['prod-*', ['prod-2']],
  ['t?st', ['test']],
  ['pro.', []],
  ['--var=a=(', []],
])('cdktf deploy %s asks for %j', (word, names) => {
  const app = new App();
  const stacks = ['prod', 'prod-2', 'test'].map((name) => new TerraformStack(app, name));
  const asked = stacks.filter((stack) => isAskedFor(stack, { action: 'deploy', args: [word] }));
  expect(asked.map(({ node }) => node.id)).toEqual(names);
});
