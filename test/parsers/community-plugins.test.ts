import { ServiceSpec } from '../../lib/core/model/hosts/service';
import { packScripts } from '../../lib/core/node/archive';
import { CommunityPlugin } from '../../lib/rabbitmq/community/community-plugin';
import { CommunityPlugins } from '../../lib/rabbitmq/community/community-plugins';
import { brokerService } from '../../lib/rabbitmq/service/broker-service';
import { RabbitMqVersion } from '../../lib/rabbitmq/versions/version';
import { DockerCommand } from '../../lib/rollout/agent/engine/docker-command';
import { failedStartIn } from '../../lib/rollout/agent/engine/reason';
import { copyInto } from '../../lib/rollout/agent/files/copies';
import { CommandResult, must, run } from '../../scripts/command';
import { Build, TinyPlugin } from '../e2e/plugins/tiny-plugin';
import { frugalImages } from '../e2e/support/test-images';

const BIN = '/opt/brokers/bin';
const CHECKED = '/tmp/checked';

/** No broker runs in the container, because the script does not need one. */
describe('community plugins on a node', () => {
  const version = RabbitMqVersion.V4_3;
  const name = `e2e-plug-check-${process.pid}`;
  let tiny: TinyPlugin;
  const built = (build?: Build): CommunityPlugin => CommunityPlugin.fromFile(tiny.file(build));
  const shell = (code: string): Promise<CommandResult> => run('docker', ['exec', name, 'bash', '-c', code]);
  const unpacked = async (): Promise<string> => (await shell('cd /plugins && echo tiny*')).output.trim();

  beforeAll(async () => {
    const image = frugalImages().rabbitmq;
    tiny = new TinyPlugin(image);
    const options = ['--detach', '--init', '--network=none', '--entrypoint=sleep'];
    await must('docker', 'run', ...options, '--name', name, image, 'infinity');
  });
  afterAll(async () => {
    await run('docker', ['rm', '--force', '--volumes', name]);
    tiny.remove();
  });

  /** Puts the files of a broker with `plugin` below `root`. */
  async function deliver(root: string, plugin: CommunityPlugin, line = ''): Promise<ServiceSpec> {
    const plugins = new CommunityPlugins('test', version);
    plugins.take([plugin]);
    const service = plugins.addTo(brokerService('a', { version, files: [], secrets: [], ports: [] }));
    const settings = [
      { path: '/etc/rabbitmq/conf.d/own.conf', text: `${line}\n` },
      { path: '/etc/rabbitmq/advanced.config', text: '[].\n' },
    ];
    await shell(`rm -rf ${root}/etc/rabbitmq/community`);
    await copyInto(new DockerCommand(), name, [
      ...packScripts(service.scripts).map(({ name: script, text }) => ({
        to: `${BIN}/${script}`,
        text,
        mode: 0o755,
      })),
      ...[...service.files, ...settings].map(({ path, text }) => ({ to: root + path, text, mode: 0o644 })),
    ]);
    return service;
  }

  async function check(plugin: CommunityPlugin, line?: string): Promise<CommandResult> {
    const { operations } = await deliver(CHECKED, plugin, line);
    return run('docker', ['exec', name, ...(operations.check ?? []), CHECKED]);
  }

  it('checks the settings of a plugin that is not installed yet, and leaves nothing behind', async () => {
    const { code, output } = await check(built({ releases: `["${version.line}.0"]` }), 'tiny.size = large');
    expect(output).toMatch(/^rabbitmq rejects its configuration: .*tiny\.size.*integer/);
    expect(code).toBe(1);
    expect(await unpacked()).toBe('tiny*');
    expect((await shell('ls /opt/rabbitmq')).output).not.toContain('trial');
  });

  it.each<[Build | undefined, string]>([
    [undefined, 'is not among the plugins of the image'],
    [
      { releases: `["${version.line}.999"]` },
      `is for RabbitMQ ${version.line}.999 and later patches, the image has`,
    ],
    [{ needs: '[rabbit, elsewhere]' }, 'needs elsewhere, which is not in the image'],
    [{ needs: '[kernel]' }, 'is not a RabbitMQ plugin'],
    [{ code: Buffer.from('FOR1') }, "has code that the image's Erlang"],
  ])('rejects a plugin in one sentence (%#)', async (build, reason) => {
    const { code, output } = await check(build ? built(build) : CommunityPlugin.inImage('tiny_exchange'));
    expect(output.trim().split('\n')).toEqual([expect.stringContaining(`plugin tiny_exchange ${reason}`)]);
    expect(code).toBe(1);
  });

  it('unpacks a plugin for a start, and reports to a deploy one that only an earlier start had', async () => {
    await deliver('', built());
    expect(await shell(`${BIN}/rabbitmq-community start`)).toMatchObject({ code: 0, output: '' });
    expect(await unpacked()).toBe('tiny_exchange-1.0.0');
    const { operations } = await deliver('', CommunityPlugin.inImage('tiny_exchange'));
    const { code, output } = await shell(`${BIN}/rabbitmq-community start`);
    expect(failedStartIn(output, operations.failures ?? [])).toMatch(/^plugin tiny_exchange is not among/);
    expect(code).toBe(1);
  });

  it('replaces the folder of a previous version at a reload', async () => {
    const reload = `mkdir -p /run/brokers; echo reload /etc/rabbitmq/community_plugins >/run/brokers/unapplied
      ${BIN}/rabbitmq-community reload echo next`;
    for (const release of ['1.0.0', '2.0.0']) {
      await deliver('', built({ version: release }));
      expect((await shell(reload)).output.trim()).toBe('next');
      expect(await unpacked()).toBe(`tiny_exchange-${release}`);
    }
  });

  it('takes a plugin of the image, and no file beside it', async () => {
    await must('docker', 'exec', name, 'rm', '-r', '/plugins/tiny_exchange-2.0.0');
    await must('docker', 'cp', tiny.file(), `${name}:/opt/rabbitmq/plugins/`);
    expect(await check(CommunityPlugin.inImage('tiny_exchange'))).toMatchObject({ code: 0, output: '' });
    expect((await check(built())).output).toContain('is in the image already: use CommunityPlugin.inImage');
  });
});
