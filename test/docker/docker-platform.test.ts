import { randomBytes } from 'node:crypto';
import { Images } from '../../lib/core/images';
import { ValidationError } from '../../lib/core/model/errors';
import { NamedSecret } from '../../lib/core/model/secrets/secret';
import { nodeScript } from '../../lib/core/node/script';
import { Secret } from '../../lib/core/secret';
import { DockerPlatform } from '../../lib/docker/docker-platform';
import { EFFECTS } from '../../lib/rollout/delivery/effects';
import { shownGroup } from '../rollout/requests';
import { agentRequests, agentService, agentServices, createdContainer, provisionersOf } from './agent-view';
import {
  addressOf,
  group,
  host,
  IMAGES,
  one,
  platformIn,
  Resources,
  resourcesOf,
  service,
  stack,
  volumesIn,
} from './fixture';

/** Merges the values of the diff, regardless of their effect. */
function shown(resources: Resources): object {
  const group = shownGroup(resources['terraform_data'], 'app-1');
  const sections = Object.values(EFFECTS).flatMap((effect) => [
    group[effect],
    group['service app']?.[effect],
  ]);
  return Object.assign({}, ...sections) as object;
}

describe('DockerPlatform', () => {
  it('creates a container with a fixed address, a volume and only the requested capabilities', async () => {
    const s = stack();
    const healthCheck = { ...service().healthCheck, command: ['check', "it's", '$HOME'] };
    platformIn(s).place(() =>
      group(host('app-1', { healthCheck, environment: { A: 'b c' }, memoryMiB: 512, openFiles: 2048 })),
    );
    const resources = resourcesOf(s);
    const [image = ''] = Object.keys(resources['docker_image'] ?? {});
    const made = await createdContainer(resources, 'app-1');
    expect(made.arguments.filter((argument) => !argument.startsWith('--label='))).toEqual([
      '--name=app-1',
      '--hostname=app-1',
      '--network=stack-docker',
      '--ip=172.29.0.11',
      '--init',
      '--restart=unless-stopped',
      '--pull=never',
      '--log-driver=json-file',
      '--log-opt=max-size=10m',
      '--log-opt=max-file=3',
      '--user=0',
      '--stop-timeout=30',
      '--cap-drop=ALL',
      '--cap-add=CHOWN',
      '--security-opt=no-new-privileges',
      '--ulimit=nofile=2048:2048',
      '--memory=512m',
      '--memory-swap=512m',
      '--env=A=b c',
      '--volume=app-1-data:/data',
      // The engine runs the health command in a shell.
      "--health-cmd=check 'it'\\''s' '$HOME'",
      '--health-interval=5s',
      '--health-timeout=2s',
      '--health-start-period=90s',
      '--health-retries=3',
      '--entrypoint=/opt/brokers/unpack',
      `\${docker_image.${image}.image_id}`,
      '/opt/brokers/bin/start',
    ]);
    expect(volumesIn(resources)).toEqual(['app-1-data']);
    expect(one(resources, 'docker_image', 'image')).toMatchObject({
      name: IMAGES.rabbitmq,
      keep_locally: true,
    });
  });

  it('checks all names and images in the preflight, before anything is created', () => {
    const s = stack();
    platformIn(s).place(() => group(host('app-1'), host('app-2', { address: '172.29.0.12' })));
    const resources = resourcesOf(s);
    const { triggers_replace: triggers, provisioner } = one(resources, 'terraform_data', 'preflight-checks');
    expect(triggers).toMatchObject({ images: IMAGES.rabbitmq });
    expect(JSON.stringify(provisioner)).toMatch(/sha256sum.*hosts\W+app-1\W+app-2/);
    const preflight = Object.keys(resources['terraform_data'] ?? {}).find((id) =>
      id.includes('preflight-checks'),
    );
    for (const type of ['docker_network', 'docker_image']) {
      const all = Object.values(resources[type] ?? {});
      expect(all.length).toBeGreaterThan(0);
      for (const made of all) {
        expect(made['depends_on']).toEqual([`terraform_data.${preflight ?? ''}`]);
      }
    }
  });

  it('keeps the engine from allocating a planned address', () => {
    const s = stack();
    const platform = platformIn(s);
    expect(platform.reserveFloatingAddress('proxy')).toMatchObject({
      address: '172.29.0.10',
      prefixLength: 24,
    });
    expect(one(resourcesOf(s), 'docker_network', 'network')).toMatchObject({
      ipam_config: [{ subnet: '172.29.0.0/24', gateway: '172.29.0.1', ip_range: '172.29.0.128/25' }],
    });
  });

  it('shows the parts of a long file in the diff and delivers its text', () => {
    const s = stack();
    const text = Array.from({ length: 1600 }, (_, line) => `"\${${line}}"`).join('\n');
    const long = { path: '/etc/long', text, shownAs: { 'a ${b}': '1', c: '2' } };
    const [short] = service().files;
    const files = [
      { ...long, mode: '0644', owner: 'root', onChange: 'reload' as const },
      ...(short ? [short] : []),
    ];
    platformIn(s).place(() => group(host('app-1', { files })));
    const resources = resourcesOf(s);
    expect(shown(resources)).toMatchObject({ 'a $${b}': '1', c: '2' });
    const texts = { '/etc/long': `${text}\n`, '/etc/app.conf': 'motd = ${x} %{y}\n' };
    expect(agentService(resources, 'app-1').delivered).toMatchObject({
      '/etc/brokers/delivered/etc/long': texts['/etc/long'],
      '/etc/brokers/delivered/etc/app.conf': texts['/etc/app.conf'],
    });
  });

  it('delivers files that are too large for an environment variable', () => {
    const s = stack();
    const text = randomBytes(120_000).toString('hex');
    const file = {
      path: '/etc/long',
      text,
      shownAs: {},
      mode: '0644',
      owner: 'root',
      onChange: 'none' as const,
    };
    platformIn(s).place(() => group(host('app-1', { files: [file] })));
    expect(agentService(resourcesOf(s), 'app-1').delivered['/etc/brokers/delivered/etc/long']).toBe(
      `${text}\n`,
    );
  });

  it("escapes strings the same way in the diff and in the agent's request", async () => {
    const s = stack();
    platformIn(s).place(() => group(host('app-1', { environment: { MOTD: '${x}' } })));
    const resources = resourcesOf(s);
    expect(shown(resources)).toMatchObject({
      'environment MOTD': '$${x}',
      'file /etc/app.conf': 'motd = $${x} %%{y}',
    });
    expect(agentService(resources, 'app-1').settings.environment).toEqual({ MOTD: '${x}' });
    const { files } = await createdContainer(resources, 'app-1');
    expect(files['/opt/brokers/bundle']?.text).toContain('@@file /opt/brokers/bin/start\n#!/bin/sh\n');
    expect(files['/opt/brokers/bundle']?.text).toContain(
      [
        '@@file /etc/brokers/manifest\n0644 root reload /etc/app.conf\n',
        '@@file /etc/brokers/hosts\n172.29.0.11 app-1\n',
        '@@file /etc/brokers/delivered/etc/app.conf\nmotd = ${x} %{y}\n',
      ].join(''),
    );
    expect(files['/opt/brokers/unpack']).toEqual({ text: nodeScript('unpack').text, mode: '755' });
  });

  it('ends every file with a line break, in the bundle and in the diff alike', async () => {
    const s = stack();
    const file = {
      path: '/etc/open.conf',
      text: 'no end',
      mode: '0644',
      owner: 'root',
      onChange: 'none',
    } as const;
    platformIn(s).place(() => group(host('app-1', { files: [file] })));
    const resources = resourcesOf(s);
    const { files } = await createdContainer(resources, 'app-1');
    expect(files['/opt/brokers/bundle']?.text).toMatch(/no end\n$/);
    expect(shown(resources)).toMatchObject({ 'file /etc/open.conf': 'no end' });
  });

  it('labels everything that it creates with the stack and the network', async () => {
    const s = stack();
    platformIn(s).place(() => group(host('app-1')));
    const resources = resourcesOf(s);
    const labelled = Object.entries(resources).flatMap(([type, all]) =>
      Object.values(all).flatMap(({ labels }) => (labels === undefined ? [] : [[type, labels]])),
    );
    const labels = [
      { label: 'cdktf-brokers.stack', value: 'stack' },
      { label: 'cdktf-brokers.network', value: 'stack-docker' },
    ];
    expect(
      Object.keys(resources)
        .filter((type) => type.startsWith('docker_'))
        .sort(),
    ).toEqual([
      'docker_image', // the image is already on the engine, and stays there
      'docker_network',
    ]);
    const state = { label: 'cdktf-brokers.state', value: `\${${addressOf(resources, 'preflight_')}.id}` };
    expect(labelled.sort()).toEqual([['docker_network', [...labels, state]]]);
    const made = await createdContainer(resources, 'app-1');
    const ofContainer = made.arguments.filter((argument) => argument.startsWith('--label='));
    expect(ofContainer.slice(0, -1)).toEqual([
      ...labels.map(({ label, value }) => `--label=${label}=${value}`),
      '--label=cdktf-brokers.group=app',
      '--label=cdktf-brokers.host=app-1',
    ]);
    const { settings } = agentService(resources, 'app-1');
    expect(ofContainer.slice(-1)).toEqual([`--label=cdktf-brokers.settings=${JSON.stringify(settings)}`]);
  });

  it('rejects a file that would be unpacked as two', () => {
    const s = stack();
    const file = {
      path: '/etc/a',
      text: '@@file /etc/b\n',
      mode: '0644',
      owner: 'root',
      onChange: 'none',
    } as const;
    platformIn(s).place(() => group(host('app-1', { files: [file] })));
    expect(() => resourcesOf(s)).toThrow('app-1: no line of /etc/brokers/delivered/etc/a may begin with');
  });

  it('asks for the files again at synth', () => {
    const s = stack();
    let text = 'early\n';
    const late = { path: '/etc/app.conf', mode: '0644', owner: 'root', onChange: 'none' } as const;
    platformIn(s).place(() => group(host('app-1', { files: [{ ...late, text }] })));
    text = 'late\n';
    expect(shown(resourcesOf(s))).toMatchObject({ 'file /etc/app.conf': 'late' });
  });

  it('rejects secrets that only a machine of EcsPlatform can fetch, also those that come later', () => {
    const problem =
      'secrets must have a value in a container, got KMS secret "prod/cookie" as cookie of app-1, which only an EcsPlatform ' +
      'machine can fetch. Use Secret.generate, Secret.fromVariable or Secret.of.';
    const fetched = [{ name: 'cookie', secret: Secret.fromKms('prod/cookie') }];
    expect(() => platformIn(stack()).place(() => group(host('app-1', { secrets: fetched })))).toThrow(
      new ValidationError('stack/docker/app', problem),
    );
    const s = stack();
    const secrets: NamedSecret[] = [];
    platformIn(s).place(() => group(host('app-1', { secrets })));
    secrets.push(...fetched);
    expect(() => resourcesOf(s)).toThrow(`[stack/docker/app] ${problem}`);
  });

  it('keeps secrets out of everything but what the agent gets', async () => {
    const s = stack();
    const secret = Secret.generate(s, 'cookie');
    platformIn(s).place(() => group(host('app-1', { secrets: [{ name: 'cookie', secret }] })));
    const resources = resourcesOf(s);
    const value = 'sensitive(terraform_data.cookie.triggers_replace)';
    const made = await createdContainer(resources, 'app-1');
    expect(made.files['/etc/brokers/secrets/cookie']).toEqual({ text: value, mode: '400' });
    expect(JSON.stringify(made.arguments)).not.toContain('terraform_data.cookie');
    const having = Object.values(resources)
      .flatMap((all) => Object.entries(all))
      .filter(([, content]) => JSON.stringify(content).includes('terraform_data.cookie.'))
      .map(([id]) => id.replace(/_[0-9A-F]{8}$/, ''));
    // A change of the hash triggers a roll-out.
    expect(having.sort()).toEqual(['docker_app_first-start', 'docker_app_roll-out']);
    const [rollOut] = provisionersOf(resources, 'roll-out');
    const naming = Object.entries(rollOut?.environment ?? {}).filter(([, text]) =>
      text.includes('cookie.triggers_replace'),
    );
    expect(naming).toEqual([['BROKERS_VALUE_1', `\${nonsensitive(sensitive(base64encode(${value})))}`]]);
  });

  it('rolls out when the value of a secret changes, of which the diff shows nothing', () => {
    const s = stack();
    const secrets: NamedSecret[] = [{ name: 'cookie', secret: Secret.generate(s, 'cookie') }];
    platformIn(s).place(() => group(host('app-1', { secrets })));
    const resources = resourcesOf(s);
    expect(shown(resources)).toHaveProperty(
      ['secret cookie'],
      expect.stringMatching(/^\$\{sensitive\(sha256\(join\(.*terraform_data\.cookie\./),
    );
  });

  it('rolls out when a host gets the secret that another host has', () => {
    const digest = (...ids: readonly ('a' | 'b')[]): unknown => {
      const s = stack();
      const all = { a: Secret.generate(s, 'a'), b: Secret.generate(s, 'b') };
      platformIn(s).place(() =>
        group(...ids.map((id, at) => host(`app-${at}`, { secrets: [{ name: 'key', secret: all[id] }] }))),
      );
      return { ...shownGroup(resourcesOf(s)['terraform_data'], 'app-0'), revision: '' };
    };
    expect(digest('a', 'b', 'a')).not.toEqual(digest('a', 'b', 'b'));
  });

  it('changes hosts in one roll-out, after the members step and all its inputs', () => {
    const s = stack();
    platformIn(s).place(() => group(host('app-1'), host('app-2', { address: '172.29.0.12' })));
    const resources = resourcesOf(s);
    const steps = ['app_containers', 'app_members'].map((part) => addressOf(resources, part));
    expect(one(resources, 'terraform_data', 'roll-out')).toMatchObject({
      depends_on: [addressOf(resources, 'first-start'), ...steps, addressOf(resources, 'first-deploy')],
      triggers_replace: {
        revision: expect.stringContaining(steps.map((step) => `${step}.id`).join(', ')) as string,
      },
    });
    expect(agentRequests(resources)[0]?.hosts.map(({ name }) => name)).toEqual(['app-1', 'app-2']);
    expect(one(resources, 'terraform_data', 'app_members')).toMatchObject({
      depends_on: [addressOf(resources, 'app_containers')],
      triggers_replace: { hosts: ['app-1', 'app-2'] },
    });
  });

  it('changes no setting of a container when a host is added', () => {
    const containers = (count: number): readonly object[] => {
      const s = stack();
      const hosts = Array.from({ length: count }, (_, n) =>
        host(`app-${n + 1}`, { address: `172.29.0.1${n + 1}` }),
      );
      platformIn(s).place(() => group(...hosts));
      return agentServices(resourcesOf(s));
    };
    const before = containers(3);
    expect(before).toHaveLength(3);
    expect(containers(5).slice(0, 3)).toEqual(before);
  });

  it.each([
    [
      { engine: 'mq-host:2375' },
      'engine must be an address as in DOCKER_HOST, got "mq-host:2375": begin it with',
    ],
    [{ engine: '' }, 'engine must be an address as in DOCKER_HOST, got ""'],
    [{ networkName: 'host' }, 'networkName must not be empty or one of bridge, host, none, got "host"'],
    [{ networkName: ' ' }, 'networkName must not be empty or one of bridge, host, none, got " "'],
  ])('rejects %j', (props, message) => {
    const images = Images.onEngine(IMAGES);
    const create = (): DockerPlatform =>
      new DockerPlatform(stack(), 'docker', { subnet: '172.29.0.0/24', images, ...props });
    expect(create).toThrow(`stack/docker: ${message}`);
  });
});

it.each([
  [{ deletionProtection: true }, 'got "deletionProtection": move its value to removalPolicy'],
  [{ removalPolicy: true }, 'removalPolicy must be'],
  [{ removalPolicy: 'destroy' }, 'removalPolicy must be one of retain, delete'],
])('a platform with %j is rejected', (props, message) => {
  expect(() => new DockerPlatform(stack(), 'docker', props as never)).toThrow(message);
});
