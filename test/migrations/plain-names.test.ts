import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { ClusterNaming, findNamingChange } from '../../lib/migrations/plain-names';
import { TestProject } from '../runner/project';
import { NETWORK, oneCluster } from '../stacks/fewest-settings';

const ADD = 'Add this line to clusters.rabbitmq:\n\n  plainNames: true';
const REMOVE = 'Remove this line from clusters.rabbitmq:\n\n  plainNames: true';
const RABBITMQ = { name: 'rabbitmq', product: 'rabbitmq', plainNames: false };
const PLAIN = { ...RABBITMQ, plainNames: true };
const EVENTS = { name: 'events', product: 'kafka', plainNames: false };

function outputsOf(clusters: readonly ClusterNaming[]): string[] {
  return clusters.map(({ name, plainNames }) => `${plainNames ? '' : `${name}_`}administrator_name`);
}

describe('a plan', () => {
  it.each([
    ['plainNames is missing', [PLAIN], [RABBITMQ], ADD],
    ['plainNames is missing, and a cluster is added', [PLAIN], [EVENTS, RABBITMQ], ADD],
    ['plainNames is removed beside another cluster', [EVENTS, PLAIN], [EVENTS, RABBITMQ], ADD],
    [
      'the entry has another name',
      [PLAIN],
      [{ ...RABBITMQ, name: 'mq' }],
      `Rename clusters.mq to clusters.rabbitmq. ${ADD}`,
    ],
    ['plainNames is added', [RABBITMQ], [PLAIN], REMOVE],
  ])('stops if %s', (_, deployed, clusters, advice) => {
    expect(findNamingChange(clusters, outputsOf(clusters), outputsOf(deployed))).toContain(advice);
  });

  it.each([
    ['is the first', [], [RABBITMQ]],
    ['is the first with plain names', [], [PLAIN]],
    ['keeps plain names', [PLAIN], [PLAIN]],
    ['adds a cluster beside the plain one', [PLAIN], [PLAIN, EVENTS]],
    ['removes the plain cluster', [PLAIN, EVENTS], [EVENTS]],
    ['adds a plain cluster', [EVENTS], [EVENTS, PLAIN]],
  ])('goes on if it %s', (_, deployed, clusters) => {
    expect(findNamingChange(clusters, outputsOf(clusters), outputsOf(deployed))).toBeUndefined();
  });

  it("does not take the program's own output for that of a cluster", () => {
    expect(findNamingChange([EVENTS], outputsOf([EVENTS, PLAIN]), outputsOf([PLAIN]))).toBeUndefined();
  });
});

describe('the data source of an environment without plainNames', () => {
  const OUTPUTS = {
    administrator_name: { value: 'admin' },
    administrator_password: { value: 'h8d2k-secret' },
  };
  const BACKEND = { bucket: 'acme-state', lockInstance: 'acme-locks', lockTable: 'terraform' };

  function synthesise(settings: object = {}): {
    project: TestProject;
    query: (variables?: NodeJS.ProcessEnv) => ReturnType<TestProject['run']>;
  } {
    const project = new TestProject(
      `const { addEnvironment, readEnvironments } = require('cdktf-brokers/environments');
      addEnvironment(app, readEnvironments('environments', {})[0]);`,
    );
    project.write('environments/prod.yaml', stringify({ ...NETWORK, ...oneCluster(), ...settings }));
    expect(project.run(['cdktf.js', 'synth'])).toMatchObject({ status: 0 });
    const [name = ''] =
      /brokers-plain-names-\w+/.exec(project.read('cdktf.out/stacks/prod/cdk.tf.json')) ?? [];
    return { project, query: (variables) => project.query(name, variables, 'prod') };
  }

  it('passes without a state, and fails for a local state with plain names', () => {
    const { project, query } = synthesise();
    expect(query()).toEqual({ status: 0, output: '{}\n' });
    project.write('terraform.prod.tfstate', JSON.stringify({ serial: 3, outputs: OUTPUTS }));
    expect(query()).toEqual({ status: 1, output: expect.stringContaining(ADD) as string });
  });

  it('asks Terraform for the outputs of a remote state, and fails if it cannot', () => {
    const { project, query } = synthesise({ backend: BACKEND });
    const variables = { TERRAFORM_BINARY_NAME: join(project.folder, 'terraform') };
    expect(query(variables)).toEqual({
      status: 1,
      output: expect.stringContaining('TERRAFORM_BINARY_NAME') as string,
    });
    project.write('terraform', `#!/bin/sh\n[ "$*" = 'output -json' ] && echo '${JSON.stringify(OUTPUTS)}'\n`);
    chmodSync(variables.TERRAFORM_BINARY_NAME, 0o755);
    const { status, output } = query(variables);
    expect([status, output]).toEqual([1, expect.stringContaining(ADD)]);
    expect(output).not.toContain(OUTPUTS.administrator_password.value);
  });
});
