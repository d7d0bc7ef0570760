import { spawnSync } from 'node:child_process';
import { App, TerraformStack } from 'cdktf';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  AlibabaCloudProvider,
  EcsPlatform,
  EcsPlatformProps,
  MachineImage,
  Network,
} from '../../lib/alicloud';
import { Images } from '../../lib/core/images';
import { DockerPlatform } from '../../lib/docker/docker-platform';
import { parseSettings } from '../../lib/environments/settings/settings';
import { environmentImages } from '../../lib/environments/stack/images';
import { buildSpecFor } from '../../lib/images/recipes';
import { SshPlatform } from '../../lib/ssh/ssh-platform';
import { ValkeyReplication, ValkeyVersion } from '../../lib/valkey';
import { ROOT } from '../docs/repository';

const BUILT = buildSpecFor('test', { kind: 'valkey', version: '8.1' }).name;
const TAG = BUILT.replace('cdktf-brokers/', '');
const PUSH = '--push public.example.com/brokers';
/** An engine for amd64 that has every image, and whose registry has the tag `mine`. */
const DOCKER = `#!/bin/sh
echo "$*" >>asked
case "$*" in
  pull*:mine | pull*full.example*) ;;
  pull*busy.example*) echo 'unexpected HTTP status: 503 Service Unavailable' >&2; exit 1 ;;
  pull*) echo manifest unknown >&2; exit 1 ;;
  push*refusing*) echo denied >&2; exit 1 ;;
  *-arm64) echo arm64 ;;
  *) echo amd64 ;;
esac
`;
const cwd = mkdtempSync(join(tmpdir(), 'images-'));

function onMachines(app: App, name: string, props: Partial<EcsPlatformProps>): void {
  const stack = new TerraformStack(app, name);
  new AlibabaCloudProvider(stack, 'provider', { region: 'cn-hangzhou' });
  const platform = new EcsPlatform(stack, 'ecs', {
    network: new Network(stack, 'network', { cidr: '10.0.0.0/16', zones: ['cn-hangzhou-h'] }),
    machineImage: MachineImage.of('m-custom', 'debian-13'),
    machines: { valkey: { instanceType: 'ecs.g8y.large', zoneSpread: 1 } },
    ...props,
  });
  new ValkeyReplication(stack, 'valkey', { platform, version: ValkeyVersion.V8_1 });
}

beforeAll(() => {
  const app = new App({ outdir: join(cwd, 'made') });
  onMachines(app, 'registry', { registry: 'vpc.example.com/brokers' });
  for (const tag of ['mine', 'new'])
    onMachines(app, tag, { images: Images.fromRegistry({ valkey: `vpc.example.com/brokers/cache:${tag}` }) });
  onMachines(app, 'updated', { registry: 'vpc.example.com/brokers', imageUpdates: '2027-01' });
  const servers = new TerraformStack(app, 'servers');
  const machines = [11, 12, 13].map((last) => `ops@10.0.0.${last}`);
  const settings = parseSettings('test', {
    clusters: { valkey: { product: 'valkey' } },
    machines,
    clients: ['10.0.0.0/16'],
    registry: 'vpc.example.com/brokers',
  });
  new ValkeyReplication(servers, 'valkey', {
    platform: new SshPlatform(servers, 'ssh', { machines, ...environmentImages(settings) }),
    version: ValkeyVersion.V8_1,
  });
  const local = new TerraformStack(app, 'local');
  const platform = new DockerPlatform(local, 'docker', { subnet: '10.1.0.0/24' });
  new ValkeyReplication(local, 'valkey', { platform, version: ValkeyVersion.V8_1 });
  app.synth();
  writeFileSync(join(cwd, 'cdktf.json'), JSON.stringify({ app: 'ln -s "$PWD/made/stacks" "$CDKTF_OUTDIR"' }));
  writeFileSync(join(cwd, 'docker'), DOCKER, { mode: 0o755 });
});

afterAll(() => {
  rmSync(cwd, { recursive: true });
});

/** Runs the command, and lists what it has tagged and pushed. */
function images(words: string): { status: number | null; output: string; changes: string[] } {
  writeFileSync(join(cwd, 'asked'), '');
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [join(ROOT, 'dist/lib/command/main.js'), 'images', ...words.split(' ')],
    { cwd, encoding: 'utf8', env: { ...process.env, PATH: `${cwd}:${process.env['PATH'] ?? ''}` } },
  );
  const changes = readFileSync(join(cwd, 'asked'), 'utf8').match(/^(tag|push) .*/gm) ?? [];
  return { status, output: stdout + stderr, changes };
}

describe('cdktf-brokers images', () => {
  it('provides the images of a Docker platform, and pushes nothing without --push', () => {
    expect(images('local')).toEqual({ status: 0, output: `${BUILT}\n`, changes: [] });
  });

  it("pushes an image for the machines' CPU under the name that they pull", () => {
    const { status, output, changes } = images(`registry ${PUSH}`);
    const target = `public.example.com/brokers/${TAG}-arm64`;
    expect([status, changes]).toEqual([0, [`tag ${BUILT}-arm64 ${target}`, `push --quiet ${target}`]]);
    expect(output).toContain(`the stack runs it as vpc.example.com/brokers/${TAG}-arm64`);
  });

  it('pushes a tag from the images option only if the registry does not have it', () => {
    expect(images(`new ${PUSH}`).changes).toContain('push --quiet public.example.com/brokers/cache:new');
    expect(images(`mine ${PUSH}`)).toMatchObject({ status: 0, changes: [] });
  });

  it('pushes an image for each CPU of own servers', () => {
    const { changes } = images(`servers ${PUSH} --architecture amd64,arm64`);
    for (const cpu of ['amd64', 'arm64'])
      expect(changes).toContain(`push --quiet public.example.com/brokers/${TAG}-${cpu}`);
  });

  it('pushes the image of imageUpdates under a name of its own', () => {
    expect(images(`updated ${PUSH}`).changes[0]).toMatch(/^tag \S+(\/valkey:8\.1-2027-01-\S+) \S+\1$/);
  });

  it.each([
    ['has the tag', 'full', 0],
    ['fails the lookup', 'busy', 1],
  ])('neither builds nor pushes if the registry %s', (_, host, status) => {
    expect(images(`registry --push ${host}.example.com`).status).toBe(status);
    expect(readFileSync(join(cwd, 'asked'), 'utf8')).toMatch(/^pull .*\n$/);
  });

  it.each([
    ['registry --push refusing.example.com', 1, 'run `docker login`: denied'],
    ['registry --push https://example.com', 2, '--push must be a host and a namespace'],
  ])('fails for %s', (words, code, message) => {
    const { status, output } = images(words);
    expect(output).toContain(message);
    expect(status).toBe(code);
  });
});
