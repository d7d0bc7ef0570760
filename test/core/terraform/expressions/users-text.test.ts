import { TerraformStack, TerraformVariable, Testing } from 'cdktf';
import {
  DockerPlatform,
  Images,
  Peer,
  Port,
  RabbitMqCluster,
  RabbitMqVersion,
  ValidationError,
} from '../../../../lib';
import * as cloud from '../../../../lib/alicloud';
import { parseSettings } from '../../../../lib/environments/settings/settings';
import { frontOf } from '../../../alicloud/brokers';
import { broker, platformIn } from '../../../alicloud/ecs-fixture';
import { stackOf } from '../../../alicloud/synthesis';
import { FEWEST } from '../../../stacks/fewest-settings';

const CODE = '${file(path.cwd)}';
const ZONE = 'cn-hangzhou-h';
const ONE = { hosts: 1, version: RabbitMqVersion.V4_3 };

/** Returns a string for a program, either unchanged or with a Terraform expression appended. */
type Text = <Usual extends string>(usual: Usual) => Usual;

const imported = (t: Text): cloud.INetwork =>
  cloud.Network.fromAttributes({
    vpcId: t('vpc-1'),
    cidr: t('10.0.0.0/16'),
    routeTableId: t('vtb-1'),
    vswitches: [{ vswitchId: t('vsw-1'), zone: t(ZONE), cidr: t('10.0.0.0/24') }],
  });

const PROGRAMS: Readonly<Record<string, (stack: TerraformStack, t: Text) => unknown>> = {
  Docker: (stack, t) => {
    const images = Images.onEngine({ rabbitmq: t('rabbitmq:4') });
    const settings = { subnet: t('172.29.0.0/24'), networkName: t('net'), engine: t('ssh://a'), images };
    return new RabbitMqCluster(stack, 'mq', {
      ...ONE,
      name: t('mq'),
      platform: new DockerPlatform(stack, 'docker', settings),
    });
  },
  machines: (stack, t) => {
    const dataDisk = { sizeGiB: 20, kmsKeyId: t('key-1'), performanceLevel: t('PL1') };
    const platform = platformIn(stack, {
      ...broker({
        instanceType: t('ecs.g8i.large'),
        dataDisk,
        systemDisk: { sizeGiB: 20, category: t('cloud_auto') },
      }),
      machineImage: cloud.MachineImage.of(t('m-1'), 'debian-13'),
      keyPair: t('keys'),
      ramRole: t('role'),
      httpTokens: t('required'),
      systemUpdates: t('2026-12'),
      tags: { [t('team')]: t('mq') },
    });
    return new RabbitMqCluster(stack, 'mq', { ...ONE, platform });
  },
  'an image by name': (stack, t) => cloud.MachineImage.named(stack, 'image', t('golden'), 'debian-13'),
  'a provider': (stack, t) =>
    new cloud.AlibabaCloudProvider(stack, 'other', {
      alias: 'other',
      region: t('cn-beijing'),
      accountId: t('1'),
      accountType: t('Domestic'),
      assumeRole: { roleArn: t('acs:ram::1:role/a'), sessionName: t('deploy'), externalId: t('ours') },
    }),
  networks: (stack, t) => {
    const network = new cloud.Network(stack, 'own', {
      cidr: '10.1.0.0/16',
      zones: [ZONE],
      name: t('own'),
      natGateway: true,
    });
    const ends = { from: { network, routeTableId: t('vtb-2') }, to: { network: imported(t) } };
    return new cloud.NetworkPeering(stack, 'peering', { ...ends, name: t('both') });
  },
  'security groups': (stack, t) => {
    new cloud.SecurityGroup(stack, 'own', { network: imported(t), name: t('own'), description: t('ours') });
    const other = cloud.SecurityGroup.fromSecurityGroupId(stack, 'other', t('sg-1'));
    other.connections.allowFrom(Peer.securityGroup(t('sg-2'), t('1')), Port.amqp, t('shop'));
  },
  'floating addresses': (stack, t) => {
    const vswitch = { vswitchId: t('vsw-1'), zone: ZONE, cidr: '10.0.0.0/24' };
    new cloud.HaVip(stack, 'own', { vswitch, name: t('front'), address: t('10.0.0.9') });
    const other = cloud.HaVip.fromAttributes(stack, 'other', {
      haVipId: t('havip-1'),
      address: '10.0.0.8',
      vswitch,
    });
    other.attach('a', t('i-1'), vswitch);
  },
  'a classic load balancer': (stack, t) =>
    new cloud.LoadBalancer(stack, 'slb', {
      ...frontOf(stack, {}),
      name: t('front'),
      masterZone: t(ZONE),
      slaveZone: t('cn-hangzhou-i'),
      specification: t('slb.s2.small'),
    }),
  'a network load balancer': (stack, t) =>
    new cloud.NetworkLoadBalancer(stack, 'nlb', {
      ...frontOf(stack, {}),
      name: t('front'),
      zones: [t(ZONE), 'cn-hangzhou-i'],
    }),
  names: (stack, t) => {
    const zone = cloud.PrivateDns.fromAttributes(stack, 'dns', {
      zoneId: t('z-1'),
      zoneName: t('a.internal'),
    });
    zone.addRecord(t('one'), t('10.0.0.9'));
    zone.addAlias(t('two'), t('b.internal'));
  },
};

describe('a Terraform expression in a string', () => {
  it.each(Object.entries(PROGRAMS))('of %s is rejected or escaped', (_, program) => {
    const synthesised = (t: Text): string =>
      Testing.synth(
        stackOf((stack) => void program(stack, t)),
        true,
      );
    const texts = new Set<string>();
    synthesised((usual) => {
      texts.add(usual);
      return usual;
    });
    const evaluated = [...texts].filter((text) => {
      try {
        const made = synthesised((usual) => (usual === text ? `${usual}${CODE}` : usual) as typeof usual);
        return made.replaceAll(`$${CODE}`, '').includes(CODE) || made.includes(`$$${CODE}`);
      } catch (error) {
        if (error instanceof ValidationError) return false;
        throw error;
      }
    });
    expect(evaluated).toEqual([]);
  });

  it.each(['image', 'kmsKey', 'keyPair', 'ramRole'])(
    'of the option %s is rejected, even a plain reference',
    (setting) => {
      for (const code of [CODE, '${var.registry_password}', '%{if true}a%{endif}'])
        expect(() => parseSettings('test', { ...FEWEST, [setting]: code })).toThrow(
          `${setting}: must have no \${ or %{`,
        );
    },
  );
});

it('a program can refer to an existing resource with a token or a plain reference', () => {
  const stack = stackOf(() => undefined);
  const { stringValue } = new TerraformVariable(stack, 'role', {});
  const platform = platformIn(stack, { keyPair: '${var.keys}', ramRole: `mq-${stringValue}` });
  new RabbitMqCluster(stack, 'mq', { ...ONE, platform });
  const made = Testing.synth(stack, true);
  expect(made).toContain('"key_name": "${var.keys}"');
  expect(made).toContain('"ram_role_name": "mq-${var.role}"');
});
