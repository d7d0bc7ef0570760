import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createNetworkHolder } from '../../lib/docker/agent/container';
import { publish } from '../../lib/docker/agent/forwarders';
import { GROUP_LABEL, HOST_LABEL, NETWORK_LABEL } from '../../lib/docker/agent/labels';
import { AgentGroup } from '../../lib/docker/agent/request';
import { provideStarter } from '../../lib/docker/agent/service-starter';
import { renderForwarder } from '../../lib/docker/forwarder-config';
import { CommandResult, Engine } from '../../lib/rollout/agent/engine/engine';
import { eventually, must, run } from '../../scripts/command';
import { engineImages } from '../../scripts/engine-images';
import { Machine, MachineNetwork } from '../../simulator/lib';
import { AGENT_GROUP, AGENT_SETTINGS } from '../../test/docker/fake-engine';

const SERVICES = ['one', 'two', 'three', 'four'];
const { proxy: image } = engineImages();

/** The Docker engine inside a test machine. The local engine is never stopped. */
class InnerEngine extends Engine {
  public constructor(private readonly container: string) {
    super();
  }

  public override run(args: readonly string[]): Promise<CommandResult> {
    return run('docker', ['exec', this.container, 'docker', ...args]).then(({ code, stdout, output }) => ({
      code,
      stdout,
      stderr: output,
    }));
  }
}

let network: MachineNetwork;
let machine: Machine;

beforeAll(async () => {
  network = await MachineNetwork.create('e2e-restart', '172.30.24.0/24');
  machine = await Machine.start(network, {
    name: 'engine',
    address: '172.30.24.11',
    userData: '',
    image: 'docker',
  });
  await machine.execOrThrow('until docker info >/dev/null 2>&1; do sleep 0.2; done');
  await must('sh', '-c', `docker save ${image} | docker exec --interactive ${machine.container} docker load`);
});

afterAll(() => network.remove());

describe('services that share the address of a host', () => {
  it('all run again after each restart of the engine', async () => {
    const engine = new InnerEngine(machine.container);
    const labels = { [NETWORK_LABEL]: 'net' };
    const group: AgentGroup = {
      ...AGENT_GROUP,
      labels,
      hosts: AGENT_GROUP.hosts.map((host) => ({
        ...host,
        services: host.services.flatMap((service) =>
          SERVICES.map((name) => ({
            ...service,
            name,
            operations: { ready: ['true'] },
            settings: { ...AGENT_SETTINGS, image },
          })),
        ),
      })),
    };
    await engine.require(['network', 'create', '--subnet=172.29.0.0/24', group.network], 'no network');
    for (const host of group.hosts) {
      await createNetworkHolder(engine, group, host, host.name);
      for (const { name } of host.services) {
        const of = { ...labels, [GROUP_LABEL]: group.name, [HOST_LABEL]: host.name };
        await engine.require(
          [
            ...['run', '--detach', '--init', '--restart=unless-stopped', `--name=${host.name}-${name}`],
            ...Object.entries(of).map(([label, value]) => `--label=${label}=${value}`),
            ...[`--network=container:${host.name}`, '--entrypoint=sleep', image, '2147483647'],
          ],
          'no service',
        );
      }
    }
    await provideStarter(engine, group);
    const running = async (): Promise<number> =>
      (await machine.execOrThrow('docker ps --quiet --filter status=running')).split('\n').length;
    const all = group.hosts.length * (SERVICES.length + 1) + 1;
    expect(await running()).toBe(all);
    for (let restart = 1; restart <= 3; restart += 1) {
      // The test restarts Docker more often than systemd's start limit allows.
      await machine.execOrThrow(
        'systemctl reset-failed docker.service docker.socket; systemctl restart docker',
      );
      const seen = await eventually('all services run', 60, async () =>
        (await running()) === all ? all : undefined,
      );
      expect(seen, `restart ${restart}`).toBe(all);
    }
  });
});

describe('a published port', () => {
  it('reaches the living host after a restart of the engine, also on an address that comes later', async () => {
    const engine = new InnerEngine(machine.container);
    const [subnet, server, late, port] = ['10.9.0.0/24', '10.9.0.11', '10.9.1.1', 7000] as const;
    await engine.require(['network', 'create', `--subnet=${subnet}`, 'ports'], 'no network');
    await engine.require(
      [
        ...['run', '--detach', '--init', '--restart=unless-stopped', '--network=ports', `--ip=${server}`],
        ...['--entrypoint=busybox', image, 'httpd', '-f', '-p', String(port), '-h', '/etc'],
      ],
      'no server',
    );
    await machine.execOrThrow(`ip address add ${late}/32 dev lo`);
    const servers = [
      { name: 'dead', address: '10.9.0.12' },
      { name: 'living', address: server },
    ];
    const config = renderForwarder({ port, servers, reclaims: false });
    await publish(engine, {
      ...{
        name: 'web.ports',
        labels: { [NETWORK_LABEL]: 'ports' },
        network: 'ports',
        subnet,
        reserved: [server],
        advertised: [],
      },
      forwarders: ['127.0.0.1', late].map((address) => ({
        ...{ name: `web.${address}`, title: 'web', at: `${address}:${port}` },
        ...{ port, innerPort: port, image, config },
      })),
    });
    const answerAt = (address: string): Promise<string> =>
      eventually(`${address} answers`, 60, () =>
        machine.execOrThrow(
          `curl --silent --fail --noproxy '*' --max-time 5 http://${address}:${port}/os-release`,
        ),
      );
    await machine.execOrThrow(`ip address del ${late}/32 dev lo`);
    await machine.execOrThrow(
      'systemctl reset-failed docker.service docker.socket; systemctl restart docker',
    );
    expect(await answerAt('127.0.0.1')).toContain('Debian');
    expect(await engine.inspect(`web.${late}`, '{{.State.Error}}')).toContain(
      'cannot assign requested address',
    );
    await machine.execOrThrow(`ip address add ${late}/32 dev lo`);
    expect(await answerAt(late)).toContain('Debian');
  });
});
