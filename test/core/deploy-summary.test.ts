import { Annotations, App, TerraformOutput, TerraformStack, Testing } from 'cdktf';
import { DeploySummary, DockerPlatform, RabbitMqCluster, Secret, ValkeyReplication } from '../../lib';
import { TerraformFolder } from './terraform/folder';

interface Synthesised {
  readonly resource: { readonly terraform_data: Readonly<Record<string, unknown>> };
  readonly output: Readonly<Record<string, { readonly value: string }>>;
}

function summarised(declare: (stack: TerraformStack) => unknown): TerraformStack {
  const stack = new TerraformStack(new App({ outdir: Testing.app().outdir }), 'messaging');
  new DeploySummary(stack, 'summary');
  declare(stack);
  return stack;
}

const synth = (stack: TerraformStack): Synthesised => JSON.parse(Testing.synth(stack, true)) as Synthesised;

function outputsOf(stack: TerraformStack): Readonly<Record<string, string>> {
  return Object.fromEntries(
    Object.entries(synth(stack).output)
      .filter(([, { value }]) => value !== '${null}')
      .map(([id, { value }]) => [id.replace(/_[0-9A-F]{8}$/, ''), value]),
  );
}

function cache(stack: TerraformStack): ValkeyReplication {
  return new ValkeyReplication(stack, 'cache', { platform: new DockerPlatform(stack, 'docker') });
}

describe('a DeploySummary', () => {
  it('lists each cluster that is declared after it, with its first user or else the administrator', () => {
    const stack = summarised((scope) => {
      const platform = new DockerPlatform(scope, 'docker');
      const orders = new RabbitMqCluster(scope, 'orders', { platform, defaultQueueType: 'quorum' });
      platform.publish(orders, { amqp: '127.0.0.1:5673' });
      orders.addUser('shop');
      platform.publish(new RabbitMqCluster(scope, 'audit', { platform, hosts: 1 }), { amqp: 5674 });
    });
    expect(outputsOf(stack)).toEqual({
      summary_addresses: '\n  orders: 127.0.0.1:5673\n  audit: 127.0.0.1:5674',
      summary_next:
        '\n  npx cdktf-brokers connect orders --user shop\n  npx cdktf-brokers connect audit --user administrator',
      summary_notices: 'none',
    });
  });

  it('names the stack in the command where the app has several', () => {
    const stack = summarised(cache);
    new TerraformStack(App.of(stack), 'other');
    expect(outputsOf(stack)['summary_next']).toBe(
      'npx cdktf-brokers connect messaging cache --user administrator',
    );
  });

  it('changes no other resource, and no output of the same name', () => {
    const declare = (scope: TerraformStack): void => {
      cache(scope);
      for (const id of ['addresses', 'summary_next']) new TerraformOutput(scope, id, { value: 'mine' });
    };
    const plain = new TerraformStack(Testing.app({ stubVersion: false }), 'messaging');
    declare(plain);
    const [before, after] = [synth(plain), synth(summarised(declare))];
    const { zz_summary: _, summarySubjects: __, ...steps } = after.resource.terraform_data;
    expect({ ...after.resource, terraform_data: steps }).toEqual(before.resource);
    expect(after.output).toMatchObject(before.output);
  });

  it('has Terraform repeat a late warning as text, without the secret in it', () => {
    const stack = summarised((scope) => {
      const { value } = Secret.generate(scope, 'password');
      scope.node.addValidation({
        validate: () => {
          Annotations.of(scope).addWarning(`\${path.cwd} %{if} is not ${value}`);
          return [];
        },
      });
    });
    const { output } = synth(stack);
    const folder = new TerraformFolder();
    onTestFinished(() => {
      folder.remove();
    });
    folder.write({ output });
    folder.apply();
    expect(folder.output(Object.keys(output).at(-1) ?? '')).toBe(
      'messaging: ${path.cwd} %{if} is not (known after apply)',
    );
  });
});
