import { SpawnSyncReturns, spawnSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildSpecFor } from '../../lib/images/recipes';
import { ROOT } from '../../scripts/load';

let checkout: string;

beforeEach(() => {
  // A separate checkout, so that the tests do not change the set-up of this one.
  checkout = mkdtempSync(join(tmpdir(), 'brokers-checkout-'));
  for (const name of ['scripts', 'images', 'soak/architectures'])
    cpSync(join(ROOT, name), join(checkout, name), { recursive: true });
  mkdirSync(join(checkout, 'bin'));
});

afterEach(() => {
  rmSync(checkout, { recursive: true });
});

/** Puts a program on the PATH of the commands that `call` runs. */
function program(name: string, script: string): void {
  writeFileSync(join(checkout, 'bin', name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
}

function call(args: readonly string[], environment: NodeJS.ProcessEnv = {}): SpawnSyncReturns<string> {
  const bin = join(checkout, 'bin');
  for (const name of ['sh', 'cat', 'grep', 'sleep']) {
    if (!existsSync(join(bin, name))) symlinkSync(`/bin/${name}`, join(bin, name));
  }
  return spawnSync(process.execPath, args, {
    cwd: checkout,
    encoding: 'utf8',
    env: { PATH: bin, ...environment },
  });
}

describe.each(['demo', 'test', 'images', 'check', 'diagram', 'jars'])('scripts/%s.mjs', (name) => {
  it('explains itself and does nothing else', () => {
    const { status, stdout, stderr } = call([`scripts/${name}.mjs`, '--help']);
    expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
    expect(stdout).toContain(`Usage: npm ${name === 'test' ? '' : 'run '}${name}`);
    expect(existsSync(join(checkout, '.setup'))).toBe(false);
  });

  it('rejects options that it does not know', () => {
    const { status, stderr } = call([`scripts/${name}.mjs`, '--dwon']);
    expect(status).toBe(2);
    expect(stderr).toMatch(/--dwon/);
  });
});

describe('the demo, taken away', () => {
  it('is nothing to do on a machine without Docker', () => {
    const { status, stdout } = call(['scripts/demo.mjs', '--down']);
    expect(stdout).toBe('nothing to remove: there is no Docker engine on this machine\n');
    expect(status).toBe(0);
  });

  it('names an engine that does not answer, without the user in its address', () => {
    program('docker', 'echo "Cannot connect to the Docker daemon" >&2; exit 1');
    const { status, stderr } = call(['scripts/demo.mjs', '--down'], {
      DOCKER_HOST: 'tcp://someone:hidden@127.0.0.1:1',
    });
    expect(status).toBe(1);
    expect(stderr).toBe(
      'The Docker engine at tcp://127.0.0.1:1 does not answer: start it, or unset DOCKER_HOST (Cannot connect to the Docker daemon).\n',
    );
  });
});

describe('images', () => {
  /**
   * Puts a fake `docker` on the PATH, which records its calls and keeps the names of its images in a file.
   * @param pull the shell command that it runs for a pull
   */
  function docker(pull = ':'): void {
    cpSync(join(ROOT, 'test/scripts/image-store.sh'), join(checkout, 'bin/image-store'));
    program('docker', `pull() { ${pull}; }\nfolder=${checkout}\n. ${checkout}/bin/image-store`);
    symlinkSync(join(ROOT, 'dist'), join(checkout, 'dist'));
    writeFileSync(join(checkout, 'scripts/setup/setup.mjs'), 'export const setUp = async () => ({});');
  }

  const calls = (): string => readFileSync(join(checkout, 'calls'), 'utf8');
  const listPushed = (): readonly string[] => calls().match(/(?<=^push (?:--quiet )?)[^-\s]\S*$/gm) ?? [];
  const result = (): unknown => JSON.parse(readFileSync(join(checkout, '.setup/images.json'), 'utf8'));
  const nameOf = (kind: string, version: string): string => buildSpecFor('test', { kind, version }).name;
  const [BROKER, PROXY] = [nameOf('rabbitmq', '4.3'), nameOf('proxy', '3.2')];
  const official = buildSpecFor('test', { kind: 'rabbitmq', version: '4.3' }).official ?? '';
  const NO_REGISTRY = 'echo "lookup registry.example.com: no such host" >&2; exit 1';

  it('are those of a deploy, and are pulled or built once', () => {
    docker();
    expect([call(['scripts/images.mjs']).status, call(['scripts/images.mjs']).status]).toEqual([0, 0]);
    expect(result()).toMatchObject({ rabbitmq: BROKER, rabbitmqVersion: '4.3', proxy: PROXY });
    expect(calls().match(/^pull .*/gm)).toHaveLength(2);
    expect(calls()).toContain(`tag ${official} ${BROKER}\n`);
    expect(calls().match(/^build .*/gm)).toEqual([
      expect.stringContaining(`${PROXY} --build-arg=BASE=haproxy:`),
    ]);
  });

  it('are pushed under the names that an environment with a registry pulls', () => {
    docker('case $* in *example.com*) echo manifest unknown >&2; exit 1 ;; esac');
    const products = ['--kafka', '--rocketmq', '--zookeeper', '--valkey', '--monitoring'];
    const { status, stdout } = call([
      'scripts/images.mjs',
      ...products,
      '--push',
      'registry.example.com/team/',
    ]);
    expect(status).toBe(0);
    expect(stdout).toContain(`exporter      ${nameOf('exporter', '1.11')}\n`);
    const pushed = listPushed();
    expect(pushed).toHaveLength(8);
    for (const name of [BROKER, PROXY])
      expect(pushed).toContain(`${name.replace('cdktf-brokers/', 'registry.example.com/team/')}-amd64`);
    for (const name of pushed) expect(calls()).toContain(`rmi ${name}\n`);
  });

  it('that the user has named are pushed only under their own names', () => {
    docker('case $* in *example.com*) echo manifest unknown >&2; exit 1 ;; esac');
    const variables = { BROKERS_RABBITMQ_IMAGE: 'acme/mq:4.3.1', BROKERS_PROXY_IMAGE: 'acme/front:1' };
    expect(call(['scripts/images.mjs', '--push', 'registry.example.com/team'], variables).status).toBe(0);
    expect(listPushed()).toEqual(['registry.example.com/team/mq:4.3.1', 'registry.example.com/team/front:1']);
  });

  it('have the base of the proxies that a build by hand has', () => {
    const dockerfile = readFileSync(join(ROOT, 'images/proxy/Dockerfile'), 'utf8');
    expect(dockerfile).toContain(
      `ARG BASE=${buildSpecFor('test', { kind: 'proxy', version: '3.2' }).base}\n`,
    );
  });

  it('are built although a registry answers when that was asked for, and stay so', () => {
    docker();
    expect(call(['scripts/images.mjs', '--build']).stdout).toMatch(
      /^rabbitmq +cdktf-brokers\/rabbitmq:4\.3-debian\w+$/m,
    );
    expect(calls()).toMatch(/^build .*rabbitmq:4\.3-debian\w+ --build-arg=BASE=debian:forky-slim /m);
    const built = result();
    call(['scripts/images.mjs']);
    expect(result()).toEqual(built);
  });

  it('of older series are built on their own release of Debian, where the registry has no other', () => {
    docker(`case "$*" in *debian@*) ;; *) ${NO_REGISTRY} ;; esac`);
    const { stdout } = call(['scripts/images.mjs', '--series', '4.0', '--valkey-series', '8.1']);
    expect(calls()).toContain(`${nameOf('rabbitmq', '4.0')} --build-arg=BASE=debian:trixie-slim `);
    expect(stdout).toContain(
      `rabbitmq 4.0  ${nameOf('rabbitmq', '4.0')}\nvalkey 8.1    ${nameOf('valkey', '8.1')}\n`,
    );
  });

  it('can be given', () => {
    docker();
    const [rabbitmq, proxy] = ['registry.example.com/mq:3.13.7', 'registry.example.com/proxy'];
    const variables = { BROKERS_RABBITMQ_IMAGE: rabbitmq, BROKERS_PROXY_IMAGE: proxy };
    expect(call(['scripts/images.mjs'], variables).status).toBe(0);
    expect(result()).toMatchObject({ rabbitmq, proxy, rabbitmqVersion: '3.13' });
    expect(calls()).not.toMatch(/^build/m);
  });

  it.each([
    [[], { BROKERS_RABBITMQ_IMAGE: 'mq:1.0' }, /^mq:1\.0 .*no such host.*Correct BROKERS_RABBITMQ_IMAGE/],
    [['--pull'], {}, /could not be pulled: lookup registry\.example\.com: no such host/],
    [
      [],
      { BROKERS_DEBIAN_MIRROR: 'debian' },
      /^a BROKERS_\*_MIRROR variable: mirrors\.debian must look like/,
    ],
  ])('stop it with a sentence for %j and %j', (options, variables, sentence) => {
    docker(NO_REGISTRY);
    const { status, stderr } = call(['scripts/images.mjs', ...options], variables);
    expect([status, stderr]).toEqual([1, expect.stringMatching(sentence)]);
    expect(existsSync(join(checkout, '.setup/images.json'))).toBe(false);
  });
});

describe('the diagram command', () => {
  it.each([
    [[], 'Name a stack, e.g. local.'],
    [['local', 'prod'], 'Unexpected argument prod.'],
    [['local', '--docs'], '--docs takes no stack and no --output.'],
    [['--docs', '--output', 'x.svg'], '--docs takes no stack and no --output.'],
  ])('rejects %j', (args, sentence) => {
    const { status, stderr } = call(['scripts/diagram.mjs', ...args]);
    expect(status).toBe(2);
    expect(stderr.split('\n')[0]).toBe(sentence);
    expect(existsSync(join(checkout, '.setup'))).toBe(false);
  });
});
