import { join } from 'node:path';
import { ROOT } from '../docs/repository';
import { TestProject } from '../runner/project';

// Runs alone, because cdktf has only 200 ms to read the output that is left when Terraform exits.
it('cdktf deploy shows the error at the end of a long plan', () => {
  const project = new TestProject(`new brokers.DockerPlatform(stack, 'docker', { subnet: '172.26.184.0/24' });
    const postcondition = [{ condition: '\${self.input == 2}', error_message: 'This is the reason.' }];
    stack.addOverride('resource.terraform_data', {
      long: { count: 60, input: [...Array(20).keys()] },
      rejected: { input: 1, lifecycle: { postcondition } },
    });`);
  const cdktf = join(ROOT, 'node_modules/.bin/cdktf');
  const { status, output } = project.run([cdktf, 'deploy', '--auto-approve'], process.env);
  expect([status, output.slice(-3000)]).toEqual([1, expect.stringContaining('This is the reason.')]);
});
