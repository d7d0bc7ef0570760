/** test/e2e/alicloud-wrappers.test.ts has the cases that need the cloud's provider. */
import { App, TerraformStack, Testing } from 'cdktf';
import { Construct } from 'constructs';
import { DockerPlatform, DockerPlatformProps } from '../../lib';
import { AlibabaCloudProvider, CloudMonitorAlarms, Network } from '../../lib/alicloud';
import { Configuration, GuardedState, stepsOf } from '../core/terraform/guards/guarded-stack';

function recordOf(props: DockerPlatformProps = {}): Configuration {
  const all = { subnet: '172.29.0.0/24', ...props };
  return stepsOf((stack) => new DockerPlatform(new Construct(stack, 'team'), 'docker', all), /_preflight_/);
}

describe('a Docker network in a wrapper', () => {
  it.each([
    ['without a record of it', {}],
    ['with a record of it', { input: 'shop-docker' }],
  ])('is not renamed in a state %s', async (_, record) => {
    const state = new GuardedState();
    const [name = ''] = Object.keys(recordOf().resource.terraform_data);
    expect(await state.apply({ resource: { terraform_data: { [name]: record } } })).toBe('');
    expect(await state.apply(recordOf())).toContain("Set networkName: 'shop-docker' on that platform");
    state.folder.write(recordOf({ networkName: 'shop-docker' }));
    expect(state.folder.plan()).toBe('empty');
  });

  it('is asked for its previous name and subnet in one plan', async () => {
    const steps = /_(?:chosenSubnet|preflight)_/;
    const current = stepsOf((stack) => new DockerPlatform(new Construct(stack, 'team'), 'docker'), steps);
    const earlier = Object.keys(current.resource.terraform_data).map(
      (name) => [name, name.includes('chosenSubnet') ? { input: '10.9.9.0/24' } : {}] as const,
    );
    const state = new GuardedState();
    expect(await state.apply({ resource: { terraform_data: Object.fromEntries(earlier) } })).toBe('');
    const errors = await state.apply(current);
    expect(errors).toContain("Set networkName: 'shop-docker'");
    expect(errors).toContain("set subnet: '10.9.9.0/24'");
  });

  it('keeps the name of its path', async () => {
    const state = new GuardedState();
    expect(await state.apply(recordOf())).toBe('');
    expect(state.folder.plan()).toBe('empty');
  });
});

it('a contact group whose path is too long for a name is told the name that it may have', () => {
  const wrapper = new Construct(new TerraformStack(new App(), 'shop'), 'messaging-of-the-orders-team');
  expect(
    () => new CloudMonitorAlarms(wrapper, 'alarms', { contacts: [{ email: 'ops@example.com' }] }),
  ).toThrow("If the contacts are deployed, set name: 'shop-alarms' to keep them");
});

it("the range of a NAT gateway's vSwitch does not count as taken while that has its previous name", () => {
  const stack = new TerraformStack(new App(), 'shop');
  new AlibabaCloudProvider(stack, 'provider', { region: 'cn-hangzhou' });
  const props = { cidr: '10.0.0.0/16', zones: ['cn-hangzhou-h'], natGateway: true };
  new Network(new Construct(stack, 'team'), 'network', props);
  const own = Testing.synth(stack, true).match(/(?<=other\.vswitch_name == \\")[\w-]+/g);
  expect(own).toEqual(['shop-team-network-nat', 'shop-network-nat']);
});
