import { TerraformStack } from 'cdktf';
import { EcsPlatform } from '../../lib/alicloud/ecs-platform';
import { EcsPlatformProps } from '../../lib/alicloud/ecs-platform-props';
import { UserData } from '../../lib/alicloud/user-data/user-data';
import { Images } from '../../lib/core/images';
import { GroupSpec } from '../../lib/core/model/hosts/host';
import { tcpPort } from '../../lib/core/model/network/ports';
import { nodeScript } from '../../lib/core/node/script';
import { Secret } from '../../lib/core/secret';
import { topologyOf } from '../../lib/diagram';
import { boxOf } from '../../lib/diagram/boxes';
import { diagramOf } from '../../lib/diagram/diagram';
import { group, host, service } from '../docker/fixture';
import { TwoServices } from '../e2e/support/two-services';
import { EFFECTS } from '../../lib/rollout/delivery/effects';
import { shownGroup } from '../rollout/requests';
import { BROKER, platformIn } from './ecs-fixture';
import { ofType, Resources, resourcesOf, stackOf } from './synthesis';
import { userDataOf } from './user-data/user-data-document';

const IMAGES = { page: 'registry.example.com/page:1', store: 'registry.example.com/store:7' };

function platform(stack: TerraformStack, props: Partial<EcsPlatformProps> = {}): EcsPlatform {
  return platformIn(stack, { images: Images.fromRegistry(IMAGES), machines: { page: BROKER }, ...props });
}

function build(stack: TerraformStack): void {
  new TwoServices(stack, 'two', { platform: platform(stack), name: 'two', hosts: 2 });
}

/** Places a group of hosts with these services, in the first zone. */
function place(
  stack: TerraformStack,
  spec: Omit<GroupSpec, 'name'>,
  props: Partial<EcsPlatformProps>,
): EcsPlatform {
  const placing = platformIn(stack, props);
  const kinds = spec.hosts.flatMap(({ services }) => services.map(({ software }) => software.kind));
  const addresses = placing.reserveAddresses({ group: 'app', count: spec.hosts.length, kinds });
  placing.place(() => ({
    ...spec,
    name: 'app',
    hosts: spec.hosts.map((each, index) => ({ ...each, address: addresses[index] ?? '' })),
  }));
  return placing;
}

describe('the user data of a host with two services', () => {
  const { files, commands } = userDataOf(stackOf(build), 'two-1');
  const text = (path: string): string => files[path]?.text ?? '';

  it('has the names of hosts for the machine, and the first program of each service', () => {
    expect(text('/etc/brokers/hosts')).toBe('10.0.0.11 two-1\n10.0.1.12 two-2\n192.0.2.7 neighbour\n');
    expect(commands).toEqual([['/opt/brokers/unpack', '/opt/brokers/host/bootstrap']]);
    expect(text('/opt/brokers/bin/install-files')).toBe(nodeScript('install-files').text);
    for (const name of ['page', 'store'])
      expect(text(`/opt/brokers/services/${name}/unpack`)).toBe(nodeScript('unpack').text);
  });

  it('runs each by a unit of its own, in the order of the declaration', () => {
    const [page, store] = ['page', 'store'].map((name) => text(`/etc/systemd/system/${name}.service`));
    expect(page).toContain('After=docker.service network-online.target\n');
    expect(store).toContain('After=docker.service network-online.target page.service\n');
    expect(store).toContain('ExecStartPre=/opt/brokers/host/prepare store\n');
    expect(store).toContain(' --name store ');
    expect(store).toContain(
      ' --volume /etc/brokers/services/store:/etc/brokers --volume /opt/brokers/services/store:/opt/brokers ' +
        '--volume /var/lib/brokers/data/store/data:/var/lib/store ',
    );
    expect(store).toContain(
      ` --entrypoint /opt/brokers/unpack ${IMAGES.store} /opt/brokers/bin/store-entrypoint\n`,
    );
    expect(page).toContain(` ${IMAGES.page} /opt/brokers/bin/page-entrypoint\n`);
  });

  it('lists both services in the settings of the machine scripts', () => {
    expect(text('/opt/brokers/host/settings')).toContain(
      `SERVICE='page.service store.service'\nIMAGE='${IMAGES.page} ${IMAGES.store}'\n`,
    );
    expect(text('/opt/brokers/host/settings')).toContain("VOLUMES='page/data store/data'\n");
  });

  it('leaves a list of secrets for each that fetches some to the roll-out', () => {
    const fetching = stackOf((stack) => {
      const one = (name: string): ReturnType<typeof service> =>
        service({ name, secrets: [{ name: 'key', secret: Secret.fromKms(`prod/${name}`) }] });
      place(stack, group({ ...host('app-1'), services: [one('a'), one('b')] }), {
        ramRole: 'brokers',
        machines: { app: BROKER },
      });
    });
    const lists = fetching.node
      .findAll()
      .filter((each) => each instanceof UserData)
      .flatMap(({ machineFiles }) => machineFiles.filter(({ path }) => path.includes('/secrets-')));
    expect(lists.map(({ path, text: list }) => [path, /prod\/\w+/.exec(list)?.[0]])).toEqual([
      ['/opt/brokers/host/secrets-a.json', 'prod/a'],
      ['/opt/brokers/host/secrets-b.json', 'prod/b'],
    ]);
  });
});

describe('the diff and diagram of a host with two services', () => {
  it('shows files and scripts in a diff by the name of the service', () => {
    const made = resourcesOf(build);
    const shown = shownGroup(made, 'two-1');
    expect(JSON.stringify(shown)).toContain('"file /etc/page/text":"hello @@secret:password@@"');
    expect(shown['system']?.[EFFECTS.restart]).toHaveProperty(['file /etc/docker/daemon.json']);
    expect(Object.keys(shown[EFFECTS.noRestart] ?? {}).filter((name) => name.includes('scripts'))).toEqual([
      'checksum of scripts',
      'checksum of scripts (service store)',
      'checksum of scripts (system)',
    ]);
  });

  it('opens the ports of all services of all hosts inside of the group', () => {
    const other = { ...host('app-2'), services: [service({ ports: [tcpPort('late', 7001, 'group')] })] };
    const both = [
      service({ name: 'a', ports: [tcpPort('first', 7000, 'group')] }),
      service({ name: 'b', ports: [tcpPort('second', 7002, 'group')] }),
    ];
    const resources = resourcesOf((stack) => {
      place(stack, group({ ...host('app-1'), services: both }, other), { machines: { app: BROKER } });
    });
    const ranges = Object.values(ofType(resources, 'alicloud_security_group_rule')).map(
      (rule) => rule['port_range'],
    );
    expect(ranges).toEqual(expect.arrayContaining(['7000/7000', '7001/7001', '7002/7002']));
  });

  it('has each service and its disk in the box of the host', () => {
    const { nodes } = diagramOf('two', topologyOf(stackOf(build)));
    const node = nodes.find((each) => each.kind === 'host' && each.host.name === 'two-1');
    if (node === undefined) throw new Error('two-1 is not in the picture');
    const [, ...parts] = boxOf(node).parts.map(({ lines }) => lines.map(({ text }) => text).join('; '));
    expect(parts).toEqual([
      'container page: page; 8000 page',
      'disk 100 GiB: /var/lib/page',
      'container store: store; 6379 store',
      'disk 100 GiB: /var/lib/store',
    ]);
  });
});

describe('the machine of a host', () => {
  const types = (resources: Resources): unknown[] =>
    Object.values(ofType(resources, 'alicloud_instance')).map((instance) => instance['instance_type']);
  const small = { instanceType: 'ecs.g8i.small' };
  const large = { instanceType: 'ecs.g8i.4xlarge' };
  const of = (kind: string): ReturnType<typeof service> =>
    service({ name: kind, software: { ...service().software, kind } });
  const hosts = [
    { ...host('app-1'), services: [of('page'), of('store')] },
    { ...host('app-2'), services: [of('store')] },
  ];
  const chosen = (machines: EcsPlatformProps['machines']): unknown[] =>
    types(
      resourcesOf((stack) => {
        place(stack, group(...hosts), { images: Images.fromRegistry(IMAGES), machines });
      }),
    );

  it.each<[string, EcsPlatformProps['machines'], readonly string[]]>([
    [
      'by the name of its group',
      { app: large, page: small, store: small },
      ['ecs.g8i.4xlarge', 'ecs.g8i.4xlarge'],
    ],
    ['by the first kind of its own', { page: small, store: large }, ['ecs.g8i.small', 'ecs.g8i.4xlarge']],
    ['by what its group asked for', { page: small }, ['ecs.g8i.small', 'ecs.g8i.small']],
  ])('is chosen %s', (_, machines, expected) => {
    expect(chosen(machines)).toEqual(expected);
  });

  it('is in the zones that its own entry says, also where only a later service has one', () => {
    const instances = ofType(
      resourcesOf((stack) => {
        const machines = { store: { ...large, zoneSpread: 1 } };
        place(stack, group(...hosts), { images: Images.fromRegistry(IMAGES), machines });
      }),
      'alicloud_instance',
    );
    expect(Object.values(instances).map((each) => [each['instance_type'], each['private_ip']])).toEqual([
      ['ecs.g8i.4xlarge', '10.0.0.11'],
      ['ecs.g8i.4xlarge', '10.0.0.12'],
    ]);
    expect(() => chosen({ page: small, store: { ...large, zoneSpread: 1 } })).toThrow(
      'stack/ecs: zoneSpread must be the same for all hosts of app, got 1 for app-2 and 3 for the first: ' +
        'leave out machines.store.zoneSpread',
    );
  });

  it.each<[string, string | undefined]>([
    ['ap', 'machines.ap matches no group or kind of software on this platform: did you mean machines.app?'],
    [
      'stored',
      'machines.stored matches no group or kind of software on this platform: did you mean machines.store?',
    ],
    ['other-group', undefined],
  ])('is not found under %s, with a warning if that looks like a typo', (key, warning) => {
    let made: EcsPlatform | undefined;
    resourcesOf((stack) => {
      made = place(stack, group(...[...hosts].reverse()), {
        images: Images.fromRegistry(IMAGES),
        machines: { page: small, [key]: large },
      });
    });
    const warnings = made?.node.metadata
      .filter(({ type }) => type === '@cdktf/warn')
      .map(({ data }) => data as string);
    expect(warnings).toEqual(warning === undefined ? [] : [warning]);
  });
});

describe('a platform rejects', () => {
  it('services of one host that cannot run in parallel', () => {
    const both = ['a', 'b'].map((name) => service({ name, ports: [tcpPort('main', 7000, 'group')] }));
    expect(() =>
      stackOf((stack) => {
        place(stack, group({ ...host('app-1'), services: both }), { machines: { app: BROKER } });
      }),
    ).toThrow(
      'stack/ecs: services of one host must listen on different ports, got 7000 (main) of a and 7000 (main) of b on app-1',
    );
  });

  it.each(['docker', 'sshd', 'systemd-journald'])('a service that takes the place of the unit %s', (name) => {
    expect(() =>
      stackOf((stack) => {
        place(stack, group({ ...host('app-1'), services: [service(), service({ name })] }), {
          machines: { app: BROKER },
        });
      }),
    ).toThrow(
      `stack/ecs: a service must not have the name of a unit that its machine needs, got ${name} on app-1: ` +
        `call it e.g. own-${name}`,
    );
  });

  it('a missing image for one of them', () => {
    expect(() =>
      stackOf((stack) => {
        const images = Images.fromRegistry({ page: IMAGES.page });
        new TwoServices(stack, 'two', { platform: platform(stack, { images }), name: 'two' });
      }),
    ).toThrow('no image for store 1: name one in images');
  });
});
