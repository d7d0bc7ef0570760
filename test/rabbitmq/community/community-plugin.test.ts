import { TerraformStack, TerraformVariable } from 'cdktf';
import { createHash, randomBytes } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  CommunityPlugin,
  RabbitMqCluster,
  RabbitMqClusterProps,
  RabbitMqVersion,
  Warren,
} from '../../../lib';
import { agentService } from '../../docker/agent-view';
import { platformIn, resourcesOf, stack } from '../../docker/fixture';
import { EFFECTS } from '../../../lib/rollout/delivery/effects';
import { shownGroup, synthWithRequests } from '../../rollout/requests';
import { zipOf } from './zip-writer';

const ARCHIVE = '/etc/rabbitmq/community/later.ez.base64';
const APP = 'later-1.0.0/ebin/later.app';
const folder = mkdtempSync(join(tmpdir(), 'community-'));
afterAll(() => {
  rmSync(folder, { recursive: true });
});

function fileOf(bytes: string | Buffer): string {
  const path = join(mkdtempSync(join(folder, 'file-')), 'plugin.ez');
  writeFileSync(path, bytes);
  return path;
}

function application(releases = ''): string {
  return `% {broker_version_requirements, ["1.0.0"]}\n{application, later, [{broker_version_requirements, [${releases}]}]}.`;
}

const laterFile = (releases?: string, codeBytes = 10): string =>
  fileOf(zipOf({ 'later-1.0.0/ebin/later.beam': randomBytes(codeBytes), [APP]: application(releases) }));

function cluster(s: TerraformStack, props: Partial<RabbitMqClusterProps> = {}): RabbitMqCluster {
  const platform = props.platform ?? platformIn(s);
  return new RabbitMqCluster(s, 'orders', { platform, version: RabbitMqVersion.V4_3, ...props });
}

describe('CommunityPlugin', () => {
  it.each([true, false])('reads name and series from an archive (compressed: %s)', (compressed) => {
    const file = fileOf(zipOf({ [APP]: application('"4.1.0",\n "4.2.3"') }, compressed));
    expect(CommunityPlugin.fromFile(file)).toMatchObject({
      name: 'later',
      archive: { series: ['4.1', '4.2'] },
    });
  });

  const whole = zipOf({ [APP]: application() });
  const stored = zipOf({ [APP]: application(), 'later-1.0.0/ebin/later.beam': 'FOR1' }, false);
  it.each<[string | Buffer, string]>([
    ['<html>Not Found</html>', 'it is not a ZIP archive, or is truncated'],
    [whole.subarray(0, -30), 'it is not a ZIP archive, or is truncated'],
    [whole.subarray(5), 'it is damaged'],
    [Buffer.from(stored.toString('latin1').replace('FOR1', 'FOR2'), 'latin1'), 'it is damaged'],
    [zipOf({ [APP]: '', 'later-1.0.0/a': Buffer.alloc(65 * 1024 ** 2) }), 'unpacks to more than 64 MiB'],
    [zipOf({ 'later-main/src/later.erl': '' }), 'it has no NAME-VERSION/ebin/NAME.app'],
    [zipOf({ [APP]: '', 'rabbit-4.3.6/a': '' }), 'it has "rabbit-4.3.6/a" outside later-1.0.0'],
    [zipOf({ [APP]: '', 'later-1.0.0/../a': '' }), 'outside later-1.0.0'],
    [zipOf({ 'rabbitmq_mqtt/ebin/rabbitmq_mqtt.app': '' }), "put 'rabbitmq_mqtt' itself into plugins"],
    [Buffer.alloc(2 * 1024 * 1024 + 1), 'must have at most 2097152 bytes, got 2097153'],
  ])('rejects a file that is not a community plugin (%#)', (bytes, reason) => {
    expect(() => CommunityPlugin.fromFile(fileOf(bytes))).toThrow(reason);
  });

  it.each<[() => unknown, string]>([
    [() => CommunityPlugin.fromFile(folder), `there is no file ${folder}`],
    [() => CommunityPlugin.fromFile(undefined as never), 'path must be a string, got nothing'],
    [() => CommunityPlugin.fromFile(new TerraformVariable(stack(), 'a', {}).stringValue), 'known at synth'],
    [() => CommunityPlugin.inImage('later-1.0.0.ez'), 'name must have letters, digits and underscores'],
    [() => CommunityPlugin.inImage('a', { exchangeType: [] } as never), 'did you mean exchangeTypes?'],
    [() => CommunityPlugin.inImage('a', { exchangeTypes: 'x-a' } as never), 'exchangeTypes must be a list'],
    [() => CommunityPlugin.inImage('a', { exchangeTypes: [''] }), 'exchangeTypes must be names'],
    [
      () => cluster(stack(), { plugins: [{ name: 'a' } as never] }),
      'a plugin must be a name, or in plugins a CommunityPlugin, got an object',
    ],
    [() => cluster(stack(), { defaultPlugins: [CommunityPlugin.inImage('a') as never] }), 'in plugins'],
  ])('rejects bad input (%#)', (action, reason) => {
    expect(action).toThrow(reason);
  });
});

describe('brokers with a community plugin', () => {
  it('get its bytes, while the diff shows their digest', () => {
    const s = stack();
    const file = laterFile('"4.3.0"', 5000);
    cluster(s, { plugins: [CommunityPlugin.fromFile(file)] }).addPlugin(CommunityPlugin.inImage('audit'));
    const resources = resourcesOf(s);
    expect(shownGroup(resources['terraform_data'], 'orders-1')).toMatchObject({
      [EFFECTS.restartIfChanged]: {
        'plugin later': `SHA-256 ${createHash('sha256').update(readFileSync(file)).digest('hex')}`,
      },
      [EFFECTS.noRestart]: {
        'file /etc/rabbitmq/enabled_plugins': [
          '[audit,',
          ' later,',
          ' rabbitmq_management,',
          ' rabbitmq_prometheus].',
        ],
      },
    });
    const sent = agentService(resources, 'orders-1').files.find(({ path }) => path === ARCHIVE);
    expect(Buffer.from(sent?.text ?? '', 'base64')).toEqual(readFileSync(file));
  });

  it('take its types of exchanges only after it is added', () => {
    const plugin = CommunityPlugin.inImage('later', { exchangeTypes: ['x-later'] });
    const s = stack();
    const brokers = cluster(s);
    const declare = (): unknown => brokers.addExchange('a', { type: 'x-later' });
    expect(declare).toThrow('got "x-later"');
    brokers.addPlugin(plugin);
    brokers.addPlugin(plugin);
    declare();
    expect(synthWithRequests(s)).toContain('x-later');
  });

  it('reject a file for another series, and two plugins with the same name', () => {
    const brokers = cluster(stack(), { plugins: [CommunityPlugin.fromFile(laterFile())] });
    const adding = (plugin: CommunityPlugin) => () => {
      brokers.addPlugin(plugin);
    };
    expect(adding(CommunityPlugin.fromFile(laterFile('"4.2.0"')))).toThrow(
      'plugin later is for RabbitMQ 4.2, got version 4.3: use its file for 4.3, or choose another version',
    );
    expect(adding(CommunityPlugin.inImage('later'))).toThrow('plugin later is given twice');
  });

  it('install it only on the host of a warren that has the store', () => {
    const s = stack();
    new Warren(s, 'orders', {
      platform: platformIn(s),
      store: 'moving',
      plugins: [CommunityPlugin.inImage('a')],
    });
    expect(agentService(resourcesOf(s), 'orders-2').operations.reload?.join(' ')).toMatch(
      /warren-if-active \S+rabbitmq-community reload \S+rabbitmq-node reload$/,
    );
  });
});
