import { AlicloudProvider } from '@cdktf/provider-alicloud/lib/provider';
import { App, TerraformStack } from 'cdktf';
import { DockerPlatform, Images, Monitoring, SshPlatform, ValkeyReplication } from '../../lib';
import { containerOptions, differingSettings } from '../../lib/core/node/container-options';
import { helperOptions } from '../../lib/docker/agent/container';
import { DeclaredGroup } from '../../lib/rollout/agent/request';
import { BROKER, platformIn } from '../alicloud/ecs-fixture';
import { service } from '../docker/fixture';
import { readAgentRequest, writeStack } from '../written-stack';

const PLATFORMS = {
  Docker: (stack: TerraformStack) => new DockerPlatform(stack, 'docker'),
  servers: (stack: TerraformStack) =>
    new SshPlatform(stack, 'servers', { machines: ['ops@10.0.0.11', 'ops@10.0.0.12', 'ops@10.0.0.13'] }),
  ECS: (stack: TerraformStack) => {
    new AlicloudProvider(stack, 'alicloud', { region: 'cn-hangzhou' });
    const names = ['valkey', 'monitoring', 'exporter'].map(
      (kind) => [kind, `example.com/${kind}:1`] as const,
    );
    const images = Images.fromRegistry(Object.fromEntries(names));
    return platformIn(stack, { machines: { valkey: BROKER, monitoring: BROKER }, images });
  },
};

describe.each(Object.entries(PLATFORMS))('on %s', (_, createPlatform) => {
  function declare(app: App): TerraformStack {
    const stack = new TerraformStack(app, 'shop');
    const platform = createPlatform(stack);
    const cache = new ValkeyReplication(stack, 'cache', { platform });
    new Monitoring(stack, 'monitoring', { platform }).watch(cache);
    return stack;
  }

  it('no service gains privileges, and only a container that could is replaced', () => {
    const directory = writeStack(declare);
    const { hosts } = readAgentRequest(directory, 'group') as DeclaredGroup;
    const services = hosts.flatMap((host) => host.services);
    expect(services.length).toBeGreaterThan(6);
    for (const { settings } of services) {
      expect(containerOptions(settings)).toContainEqual(['--security-opt', 'no-new-privileges']);
      const [withIt, without] = [true, undefined].map((noNewPrivileges) =>
        differingSettings(JSON.stringify({ ...settings, noNewPrivileges }), settings),
      );
      expect([withIt, without]).toEqual([[], ['noNewPrivileges']]);
    }
  });
});

it('no helper container gains privileges', () => {
  expect(helperOptions('holder', {})).toContain('--security-opt=no-new-privileges');
});

it('a service cannot ask for privileges', () => {
  const services = [{ ...service(), noNewPrivileges: false }];
  const platform = PLATFORMS.Docker(new TerraformStack(new App(), 'shop'));
  const hosts = [{ name: 'app-1', address: '10.0.0.2', aliases: [], services }];
  expect(() => platform.place(() => ({ name: 'app', hosts, readyTimeoutSeconds: 60 }))).toThrow(
    'no service can gain privileges, got noNewPrivileges on app-1',
  );
});
