import { App, LocalBackend, TerraformOutput, TerraformStack, Testing } from 'cdktf';
import { createHash } from 'node:crypto';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import * as brokers from '../../lib';
import { TerraformData } from '../../lib/core/terraform/blocks/terraform-data';
import { withoutCommands } from '../e2e/support/resources-alone';
import { GuardedState, withoutExternal } from './terraform/guards/guarded-stack';
import { PLATFORMS } from './terraform/platforms';

interface Configuration {
  readonly output?: object;
  readonly resource: { readonly terraform_data: Readonly<Record<string, object>> };
}

let app: App;
let base: TerraformStack;
let shop: TerraformStack;

beforeEach(() => {
  app = Testing.app();
  [base, shop] = [new TerraformStack(app, 'base'), new TerraformStack(app, 'shop')];
  for (const stack of [base, shop]) new LocalBackend(stack, { path: join(app.outdir, stack.node.id) });
});

afterEach(() => {
  rmSync(app.outdir, { recursive: true });
});

function read({ node }: TerraformStack): Configuration {
  const text = readFileSync(join(app.outdir, 'stacks', node.id, 'cdk.tf.json'), 'utf8');
  return withoutCommands(JSON.parse(text) as Configuration);
}

/** Applies both stacks without their deploy steps, and resolves to the state of `shop`. */
async function applyBoth(): Promise<GuardedState> {
  app.synth();
  const [first, second] = [new GuardedState(), new GuardedState()];
  expect([
    await first.apply(withoutExternal(read(base))),
    await second.apply(withoutExternal(read(shop))),
  ]).toEqual(['', '']);
  return second;
}

describe.each(Object.entries(PLATFORMS))('on %s', (_, create) => {
  it('a platform of another stack is rejected', () => {
    const platform = create(base, 'hosts');
    expect(() => new brokers.RabbitMqCluster(shop, 'orders', { platform })).toThrow(
      'shop/orders: platform must be in the same stack, got base/hosts: create a platform in stack shop.',
    );
  });

  it('a resource of another stack can depend on a cluster, and nothing is exported', () => {
    const { ready } = new brokers.ValkeyReplication(base, 'cache', { platform: create(base, 'hosts') });
    new TerraformData(shop, 'service', { dependsOn: [ready] });
    app.synth();
    const exported = Object.keys(read(base).output ?? {}).filter((name) => name.startsWith('cross-stack'));
    expect([shop.dependsOn(base), exported]).toEqual([true, []]);
    expect(read(shop).resource.terraform_data['service']).toMatchObject({
      depends_on: ['data.terraform_remote_state.cross-stack-reference-input-base'],
    });
  });
});

it.each([
  ['Valkey', brokers.ValkeyReplication],
  ['Kafka', brokers.KafkaCluster],
])('a stack that reads one password of %s gets only that password', async (_, Cluster) => {
  const cluster = new Cluster(base, 'it', { platform: PLATFORMS.SSH(base, 'hosts') });
  cluster.addUser('billing');
  const { value } = cluster.addUser('shop').password;
  for (const stack of [base, shop]) new TerraformOutput(stack, 'password', { value, sensitive: true });
  new TerraformData(shop, 'service', { dependsOn: [cluster.ready] });
  const password = (await applyBoth()).folder.output('password');
  const { outputs } = JSON.parse(readFileSync(join(app.outdir, 'base'), 'utf8')) as {
    readonly outputs: Readonly<Record<string, { readonly value: string }>>;
  };
  expect(password).toMatch(/^[0-9a-f]{64}$/);
  expect(Object.values(outputs).map((each) => each.value)).toEqual([password, password]);
});

it('a secret that is derived twice from a resource of the user exports neither of its sources', async () => {
  const digest = (text: string): string => createHash('sha256').update(text).digest('hex');
  const derive = (source: string, label: string): string => digest(digest(label).slice(0, 32) + source);
  const seed = brokers.Secret.of(
    new TerraformData(base, 'seed', { triggersReplace: 'the-seed' }).triggersReplace,
  );
  new TerraformOutput(shop, 'password', { value: seed.derive('team').derive('app').value, sensitive: true });
  const team = derive('the-seed', 'team');
  expect((await applyBoth()).folder.output('password')).toBe(derive(team, 'app'));
  expect(readFileSync(join(app.outdir, 'shop'), 'utf8')).not.toMatch(new RegExp(`the-seed|${team}`));
});
