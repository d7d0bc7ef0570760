import { App, TerraformStack, Testing } from 'cdktf';
import { Images } from '../../lib/core/images';
import { omitUndefined } from '../../lib/core/model/options/options';
import { DockerPlatform } from '../../lib/docker/docker-platform';
import { preparedApp } from '../prepared-app';
import {
  IMAGES,
  Resources,
  addressOf,
  group,
  host,
  one,
  platformIn,
  resourcesOf,
  service,
  stack,
} from './fixture';

describe('platforms, groups and hosts side by side', () => {
  it.each(['agent', 'containers', 'declared-groups', 'network', 'preflight', 'preflight-checks', 'provider'])(
    'rejects a group named %s, like one of its own parts',
    (name) => {
      expect(() => platformIn(stack()).place(() => ({ ...group(host('app-1')), name }))).toThrow(
        `stack/docker: name "${name}" is already used by another group or by a part of the platform: choose another`,
      );
    },
  );

  it('depends on another stack as a whole, because Terraform cannot depend on its resources', () => {
    const app = new App();
    const [brokers, front] = ['brokers', 'front'].map((id) => new TerraformStack(app, id));
    if (brokers === undefined || front === undefined) throw new Error('no stacks');
    const { ready } = platformIn(brokers).place(() => group(host('app-1')));
    platformIn(front).place(() => group(host('app-2')), [ready]);
    const { resource } = JSON.parse(preparedApp(app)['front'] ?? '') as { resource: Resources };
    const own = ['first-start', 'app_containers', 'app_members', 'first-deploy'];
    expect(one(resource, 'terraform_data', 'roll-out')['depends_on']).toEqual(
      own.map((part) => addressOf(resource, part)),
    );
    expect(front.dependsOn(brokers)).toBe(true);
  });

  it('rejects the addresses of another platform of the stack on its engine', () => {
    const s = stack();
    const of = (id: string, subnet: string, engine: string): DockerPlatform =>
      new DockerPlatform(s, id, { subnet, engine, images: Images.onEngine(IMAGES) });
    of('a', '172.29.0.0/24', 'ssh://one');
    of('b', '172.29.0.0/24', 'ssh://two');
    expect(() => of('c', '172.29.0.128/25', 'ssh://two')).toThrow(
      'stack/c: platforms on one engine must not share addresses, but 172.29.0.128/25 overlaps 172.29.0.0/24 of stack/b: ' +
        'give one of them another subnet',
    );
  });

  it('shares the provider of its engine with the other platforms of a stack', () => {
    const s = stack();
    const of = (id: string, engine?: string): DockerPlatform =>
      new DockerPlatform(s, id, {
        subnet: ['b', 'd'].includes(id) ? '172.29.1.0/24' : '172.29.0.0/24',
        images: Images.onEngine(IMAGES),
        ...omitUndefined({ engine }),
      });
    [of('a'), of('b'), of('c', 'ssh://mq'), of('d', 'ssh://mq')].forEach((platform, index) => {
      const name = `app${index}`;
      platform.place(() => ({ ...group(host(`${name}-1`)), name }));
    });
    const { provider } = JSON.parse(Testing.synth(s, true)) as { provider: { docker: unknown[] } };
    expect(provider.docker).toEqual([{}, { alias: 'docker-stack-c', host: 'ssh://mq' }]);
    const networks = Object.values(resourcesOf(s)['docker_network'] ?? {});
    expect(networks.map((network) => network['provider'])).toEqual([
      'docker',
      'docker',
      'docker.docker-stack-c',
      'docker.docker-stack-c',
    ]);
  });

  it('rejects services of one host that listen on one port', () => {
    const port = { name: 'app', protocol: 'tcp', from: 80, to: 80, audience: 'clients' } as const;
    const services = ['one', 'two'].map((name) => service({ name, ports: [port] }));
    expect(() => platformIn(stack()).place(() => group({ ...host('app-1'), services }))).toThrow(
      'stack/docker: services of one host must listen on different ports, got 80 (app) of one and 80 (app) of two',
    );
  });

  it('rejects two hosts of one name', () => {
    const platform = platformIn(stack());
    platform.place(() => group(host('app-1')));
    expect(() => platform.place(() => ({ ...group(host('app-1')), name: 'other' }))).toThrow(
      'host name app-1 is used twice',
    );
  });
});
