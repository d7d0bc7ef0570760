import { TerraformStack, Testing } from 'cdktf';
import { EcsPlatformProps } from '../../../lib/alicloud/ecs-platform-props';
import { MachineImage } from '../../../lib/alicloud/instance/machine-image';
import { DockerInstallation } from '../../../lib/alicloud/user-data/docker-installation';
import { Images } from '../../../lib/core/images';
import { Secret } from '../../../lib/core/secret';
import { blockOf, interruptionOf } from '../../../simulator/lib';
import { shownGroup } from '../../rollout/requests';
import { BROKER, platformIn, PROXY, topology } from '../ecs-fixture';
import { Arguments, ofType, resourcesOf, stackOf } from '../synthesis';

type Props = (stack: TerraformStack) => Partial<EcsPlatformProps>;
const STOPPED = { rollOut: false, mayStop: 'rabbitmq-2' };
const KEYS = { kmsKeyId: 'key-1', sizeGiB: 100 };

/** A machine with every argument that a platform can render, with `props`. */
function build(stack: TerraformStack, props: Partial<EcsPlatformProps>): void {
  topology(
    stack,
    platformIn(stack, {
      machines: { rabbitmq: { ...BROKER, systemDisk: KEYS, dataDisk: KEYS }, proxy: PROXY },
      ramRole: 'brokers',
      ...props,
    }),
  );
}

/** Lists the arguments whose change replaces or interrupts a resource of a type, except ignored ones. */
function dangerous(type: string, props: Props): Record<string, string[]> {
  const made = ofType(
    resourcesOf((stack) => {
      build(stack, props(stack));
    }),
    type,
  );
  const forcing = (name: string): boolean =>
    blockOf('resource', type)?.attributes.get(name)?.traits.forceNew === true;
  const ignored = (content: Arguments): readonly string[] =>
    (content['lifecycle'] as { readonly ignore_changes?: readonly string[] }).ignore_changes ?? [];
  return Object.fromEntries(
    Object.entries(made).map(([path, content]) => [
      path.replace(/^.*\//, ''),
      Object.keys(content)
        .filter((name) => forcing(name) || interruptionOf(type, [name]) !== undefined)
        .filter((name) => !ignored(content).includes(name))
        .sort(),
    ]),
  );
}

describe('a change of a setting', () => {
  it.each<[string, Props]>([
    ['key pair', () => ({ keyPair: 'ops' })],
    ['password', (stack) => ({ password: Secret.generate(stack, 'root') })],
  ])('stops, reboots or replaces no machine, with a %s', (_, props) => {
    expect(dangerous('alicloud_instance', props)).toEqual({
      'proxy-1': [],
      'proxy-2': [],
      'rabbitmq-1': [],
      'rabbitmq-2': [],
      'rabbitmq-3': [],
    });
  });

  it('may stop the one machine that is named, but does not replace it', () => {
    expect(dangerous('alicloud_instance', () => ({ keyPair: 'ops', ...STOPPED }))).toEqual({
      'proxy-1': [],
      'proxy-2': [],
      'rabbitmq-1': [],
      'rabbitmq-2': ['host_name', 'instance_type', 'key_name', 'private_ip', 'vswitch_id'],
      'rabbitmq-3': [],
    });
  });

  it('replaces no disk, which would lose its data', () => {
    expect(dangerous('alicloud_ecs_disk', () => STOPPED)).toEqual({
      'rabbitmq-1-data': [],
      'rabbitmq-2-data': [],
      'rabbitmq-3-data': [],
    });
  });
});

describe('the diff', () => {
  const other = MachineImage.of('ubuntu_24_04_x64_20G_alibase_20260815.vhd', 'ubuntu-24.04');
  const images = Images.fromRegistry({
    rabbitmq: 'registry.example.com/other/rabbitmq:4.0.9',
    proxy: 'registry.example.com/brokers/proxy:3.0',
  });

  /** Text of a new machine, as it is in the plan. */
  function textOf(props: Props): string {
    const made = resourcesOf((stack) => {
      topology(stack, platformIn(stack, props(stack)));
    });
    return JSON.stringify(shownGroup(made, 'rabbitmq-1'), undefined, 1);
  }

  const before = textOf(() => ({})).split('\n');

  it.each<[string, Props, string]>([
    ['the image of machines', () => ({ machineImage: other }), 'ubuntu_24_04_x64_20G_alibase_20260815.vhd'],
    ['their system', () => ({ machineImage: other }), '"machine os": "ubuntu-24.04"'],
    [
      'where Docker is from',
      () => ({ docker: DockerInstallation.fromMirror('https://mirror') }),
      'https://mirror',
    ],
    ['that Docker is there', () => ({ docker: DockerInstallation.inImage() }), 'kind image'],
    ['the registry', () => ({ images }), 'registry.example.com/other/rabbitmq:4.0.9'],
    [
      'who logs in there',
      (stack) => ({
        registryLogin: {
          server: 'registry.example.com',
          username: 'robot',
          password: Secret.generate(stack, 'registry'),
        },
      }),
      "REGISTRY_USER='robot'",
    ],
    ['registries without TLS', () => ({ engine: { insecureRegistries: ['plain:5000'] } }), 'plain:5000'],
    [
      'the key of disks',
      () => ({ machines: { rabbitmq: { ...BROKER, dataDisk: KEYS }, proxy: PROXY } }),
      'encrypted with key-1',
    ],
  ])('has %s as text', (_, props, text) => {
    const added = textOf(props)
      .split('\n')
      .filter((line) => !before.includes(line));
    expect(added.join('\n')).toContain(text);
  });

  it('has no secret of a registry', () => {
    const stack = stackOf((scope) => {
      const password = Secret.generate(scope, 'registry');
      build(scope, { registryLogin: { server: 'registry.example.com', username: 'robot', password } });
    });
    const { resource } = JSON.parse(Testing.synth(stack, true)) as {
      readonly resource: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
    };
    const texts = ['rabbitmq-1', 'proxy-2'].map((host) => shownGroup(resource['terraform_data'], host));
    expect(JSON.stringify(texts)).toContain('robot');
    expect(JSON.stringify(texts).match(/[^"]*terraform_data\.registry/g)).toEqual(
      texts.map(() => expect.stringMatching(/sensitive\(terraform_data/) as string),
    );
  });
});

describe('an outdated machine without a roll-out', () => {
  it.each(['ecs.c8i.large', 'ecs.g8i.large'])('is reported in each plan: %s', (type) => {
    const { check } = JSON.parse(
      Testing.synth(
        stackOf((stack) => {
          build(stack, { keyPair: 'ops', rollOut: false });
        }),
        true,
      ),
    ) as { readonly check: Record<string, { readonly assert: readonly Record<string, string>[] }> };
    const assertions = Object.values(check).flatMap(({ assert }) => assert);
    const of = assertions.filter(({ condition = '' }) => condition.includes(`.instance_type == "${type}"`));
    expect(of).toHaveLength(type === BROKER.instanceType ? 3 : 2);
    expect(assertions.filter(({ condition = '' }) => condition.includes('.key_name == "ops"'))).toHaveLength(
      5,
    );
  });
});
