import { AlicloudProvider } from '@cdktf/provider-alicloud/lib/provider';
import { TerraformStack } from 'cdktf';
import { requestOf } from '../../bench/synthesised-stack';
import { EcsInput } from '../../lib/alicloud/agent/input';
import { MachineAgentGroup } from '../../lib/alicloud/agent/request';
import { AlibabaCloudProvider } from '../../lib/alicloud/alibaba-cloud-provider';
import { EcsPlatformProps } from '../../lib/alicloud/ecs-platform-props';
import { useProvider } from '../../lib/alicloud/provider/provider-scope';
import { Secret } from '../../lib/core/secret';
import { parseSynthesisedInput } from '../../lib/rollout/stack/synthesised-input';
import { REQUESTS } from '../rollout/requests';
import { BROKER, platformIn, PROXY, topology } from './ecs-fixture';
import { ofType, Resources, resourcesOf } from './synthesis';

type Props = (stack: TerraformStack) => Partial<EcsPlatformProps>;
type Command = Readonly<Record<'command' | 'when', string>> & {
  readonly environment: Readonly<Record<string, string>>;
};

const build = (props: Props = () => ({})): Resources =>
  resourcesOf((stack) => topology(stack, platformIn(stack, props(stack))));

/** The command that Terraform runs for a resource of the brokers' roll-out. */
function commandOf(made: Resources, name: 'hosts' | 'hosts-serve'): Command {
  const [provisioner] = made[`terraform_data.ecs/rabbitmq/roll-out/${name}`]?.['provisioner'] as [
    { readonly 'local-exec': Command },
  ];
  return provisioner['local-exec'];
}

function groupOf(made: Resources): MachineAgentGroup {
  return requestOf(REQUESTS, commandOf(made, 'hosts-serve').environment) as MachineAgentGroup;
}

function triggersOf(made: Resources): string {
  return JSON.stringify(made['terraform_data.ecs/rabbitmq/roll-out/hosts-serve']?.['triggers_replace']);
}

describe('the roll-out of a group of machines', () => {
  const made = build();

  it('is run by the agent, after what belongs to the machines', () => {
    expect(commandOf(made, 'hosts-serve').command).toMatch(
      /^node assets\/ecs_agent_\w+\/\w+\/main\.js roll-out$/,
    );
    const after = made['terraform_data.ecs/rabbitmq/roll-out/hosts-serve']?.['depends_on'] as string[];
    for (const part of ['roll-out_hosts', 'rabbitmq-3-data-attachment'])
      expect(after).toContainEqual(expect.stringContaining(part));
  });

  it('follows each file, secret and machine, and a deploy that was killed', () => {
    const triggers = triggersOf(made);
    expect(triggers).toMatch(/"secret erlang-cookie":"\$\{sensitive\(sha256/);
    expect(triggers).toMatch(/terraform_data\.\S*roll-out_hosts_\w+\.id/);
    expect(triggers).toMatch(/alicloud_instance\.\S+\.id/);
    expect(triggers).toContain('cdktf-brokers.roll-out');
    expect(triggers).toMatch(/alicloud_instance\.\S+\.instance_type != \\"ecs\.g8i\.large\\"/);
  });

  it('records a destroy before it releases a machine', () => {
    const note = made['terraform_data.ecs/rabbitmq/roll-out/machines/rabbitmq-2-dissolution'];
    expect(note?.['depends_on']).toEqual([expect.stringMatching(/machines_rabbitmq-2_\w+$/)]);
    expect(note).not.toHaveProperty('triggers_replace');
  });

  it('removes hosts from the group before Terraform deletes their machines', () => {
    const { command, when, environment } = commandOf(made, 'hosts');
    expect(command).toMatch(/main\.js leave$/);
    expect(when).toBe('destroy');
    expect(parseSynthesisedInput<EcsInput>(environment).previousGroup?.hosts).toBe(
      '${jsonencode(self.triggers_replace.hosts)}',
    );
  });

  it.each<[string, Props]>([
    [
      'instance type',
      () => ({ machines: { rabbitmq: { ...BROKER, instanceType: 'ecs.r8i.large' }, proxy: PROXY } }),
    ],
    ['key pair', () => ({ keyPair: 'ops' })],
    ['image that is for all', () => ({ renewSystemDisks: true })],
    ['updates', () => ({ systemUpdates: '2026-12' })],
  ])('changes its trigger for another %s', (_, props) => {
    const machines = (of: Resources) => (JSON.parse(triggersOf(of)) as { system: object }).system;
    expect(machines(build(props))).not.toEqual(machines(made));
  });

  it('changes the image of machines only on request', () => {
    expect(groupOf(made).hosts[0]?.instance).toEqual({ type: 'ecs.g8i.large' });
    const renewing = build(() => ({ renewSystemDisks: true }));
    expect(groupOf(renewing).hosts[0]?.instance.image).toMatchObject({
      id: 'debian_13_x64_20G_alibase_20260815.vhd',
      sizeGiB: 40,
      encrypted: true,
    });
    expect(groupOf(renewing).hosts[0]?.userData).toMatch(/^sensitive\(base64encode\(local\./);
  });

  it('uses the role that the provider of the machines assumes', () => {
    const roleArn = 'acs:ram::1234567890123456:role/deployer';
    const assumed = resourcesOf((stack) => {
      const other = { region: 'cn-hangzhou', alias: 'other', assumeRole: { roleArn } };
      useProvider(stack, new AlibabaCloudProvider(stack, 'other', other));
      topology(stack, platformIn(stack));
    });
    expect(groupOf(assumed).identity).toMatchObject({ roleArn });
    expect(JSON.stringify(assumed['terraform_data.ecs/rabbitmq/roll-out/hosts']?.['input'])).toContain(
      roleArn,
    );
    expect(groupOf(made)).not.toHaveProperty('identity');
  });

  it('uses the identity in the provider block, without its keys', () => {
    const named = resourcesOf((stack) => {
      const other = { alias: 'other', profile: 'prod', accessKey: 'LTAI-1', secretKey: 'secret' };
      useProvider(stack, new AlicloudProvider(stack, 'other', other));
      topology(stack, platformIn(stack));
    });
    expect(groupOf(named).identity).toEqual({ profile: 'prod' });
  });

  it('gets from Terraform a reference that the block of the provider writes out', () => {
    const named = resourcesOf((stack) => {
      useProvider(stack, new AlicloudProvider(stack, 'other', { alias: 'other', profile: '${var.profile}' }));
      topology(stack, platformIn(stack));
    });
    expect(Object.values(commandOf(named, 'hosts-serve').environment)).toContain('${var.profile}');
  });

  it('has secrets only in variables that neither the state nor a diff shows', () => {
    const withLogin = build((stack) => ({
      registryLogin: {
        server: 'registry.example.com',
        username: 'robot',
        password: Secret.generate(stack, 'registry'),
      },
    }));
    const { environment } = commandOf(withLogin, 'hosts-serve');
    expect(Object.values(environment).filter((text) => text.includes('sensitive('))).toHaveLength(3);
    expect(groupOf(withLogin).hosts[0]?.files).toContainEqual({
      to: '/opt/brokers/host/registry-password',
      text: 'sensitive(terraform_data.registry.triggers_replace)',
      mode: 0o400,
    });
    const digests = /\$\{sensitive\(sha256\(join\(.*?\]\)\)\)\}/g;
    expect(triggersOf(withLogin).replace(digests, '')).not.toContain('sensitive(');
  });

  it('is left out for images without Cloud Assistant', () => {
    const without = build(() => ({ rollOut: false }));
    const names = Object.keys(ofType(without, 'terraform_data'));
    expect(names.filter((name) => name.includes('roll-out'))).toEqual([]);
    expect(names).toContain('ecs/rabbitmq/members');
  });
});
